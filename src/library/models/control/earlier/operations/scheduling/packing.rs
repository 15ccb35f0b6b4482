//! Bin packing: placing known tasks on as few machines as possible.

use super::{Offer, PlacementPolicy, Resources};
use pillars_core::sorting::SharedSort as _;

/// A bin packing problem: tasks to place on equal machines.
///
/// An earlier model, succeeded by `Cluster`.
#[derive(Clone, Debug, PartialEq)]
pub struct Packing {
    tasks: Vec<Resources>,
    capacity: Resources,
}

/// A solution of a bin packing problem.
///
/// An earlier model, succeeded by `Cluster`.
#[derive(Clone, Debug, PartialEq)]
pub struct Packed {
    /// The numbers of the tasks on each machine.
    pub nodes: Vec<Vec<usize>>,
    /// The free resources on each machine.
    pub free: Vec<Resources>,
}

impl Packed {
    /// The number of machines in use.
    pub fn count(&self) -> usize {
        self.nodes.len()
    }
}

/// The number of steps after which the search for the optimum gives up.
const STEPS: u64 = 5_000_000;

impl Packing {
    /// A problem with these tasks and machines of this capacity.
    ///
    /// # Panics
    /// If `tasks` is empty, or a task does not fit on an empty machine.
    #[track_caller]
    pub fn new(tasks: &[Resources], capacity: Resources) -> Self {
        const PLACE: &str = "Packing::new";
        assert!(
            !tasks.is_empty(),
            "{PLACE}: there must be at least 1 task to pack, but there is none"
        );
        if let Some(large) = tasks.iter().find(|task| !task.fits(&capacity)) {
            panic!(
                "{PLACE}: each task must fit on an empty machine of {} cores and a memory of {}, but \
                 one asks for {} and {}",
                capacity.cpu, capacity.memory, large.cpu, large.memory
            );
        }
        Self { tasks: tasks.to_vec(), capacity }
    }

    /// Places the tasks in the given order by a placement rule. It uses a new machine only if a
    /// task fits on none of the others.
    pub fn packed(&self, fit: &PlacementPolicy) -> Packed {
        self.in_order(&(0..self.tasks.len()).collect::<Vec<_>>(), fit)
    }

    /// Places the tasks in descending order of their dominant share. In one dimension with
    /// [`PlacementPolicy::first`], this is first-fit decreasing (FFD), which never needs more than
    /// 11/9 of the optimum plus 6/9 machines (Dósa, 2007, who also shows that this bound is tight).
    pub fn decreasing(&self, fit: &PlacementPolicy) -> Packed {
        self.in_order(&self.descending(), fit)
    }

    /// The largest number of machines that first-fit decreasing can need in one dimension for this
    /// optimum: 11/9 of it plus 6/9, rounded down.
    pub fn ffd_bound(optimum: usize) -> usize {
        (11 * optimum + 6) / 9
    }

    /// A lower bound on the number of machines: the total demand for processors or memory,
    /// whichever needs more machines.
    pub fn volume_bound(&self) -> usize {
        let all = self.tasks.iter().fold(Resources::default(), |sum, task| sum + *task);
        (all.dominant(&self.capacity) - 1e-9).ceil().max(1.0) as usize
    }

    /// The smallest possible number of machines, by branch and bound. Returns `None` if five
    /// million steps do not suffice, which is rare for up to about thirty tasks.
    pub fn optimum(&self) -> Option<usize> {
        let order = self.descending();
        let tasks: Vec<Resources> = order.iter().map(|at| self.tasks[*at]).collect();
        // The total demand of the tasks from each one on.
        let mut rest = vec![Resources::default(); tasks.len() + 1];
        for at in (0..tasks.len()).rev() {
            rest[at] = rest[at + 1] + tasks[at];
        }
        // The smallest demand of the tasks from each one on, in each dimension.
        let mut smallest = tasks.clone();
        for at in (0..tasks.len().saturating_sub(1)).rev() {
            let next = smallest[at + 1];
            smallest[at].cpu = smallest[at].cpu.min(next.cpu);
            smallest[at].memory = smallest[at].memory.min(next.memory);
        }
        let first =
            [PlacementPolicy::first(), PlacementPolicy::best(), PlacementPolicy::balanced()];
        let best = first.iter().map(|fit| self.decreasing(fit).count()).min()?;
        let least = self.volume_bound();
        let capacity = self.capacity;
        let mut search =
            Search { tasks, rest, smallest, capacity, best, least, steps: 0, open: vec![] };
        search.place(0, 0).then_some(search.best)
    }

    fn descending(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.tasks.len()).collect();
        let size = |at: &usize| self.tasks[*at].dominant(&self.capacity);
        order.order_by(|a, b| size(b).total_cmp(&size(a)));
        order
    }

    fn in_order(&self, order: &[usize], fit: &PlacementPolicy) -> Packed {
        let mut packed = Packed { nodes: vec![], free: vec![] };
        for (at, task) in order.iter().enumerate() {
            if at % 256 == 0 {
                pillars_core::interrupt::tick();
            }
            let demand = self.tasks[*task];
            let offers = packed.free.iter().zip(&packed.nodes).enumerate();
            let offers = offers.map(|(node, (free, there))| Offer {
                node,
                demand,
                free: *free,
                capacity: self.capacity,
                tasks: there.len(),
            });
            let node = fit.choose(offers).unwrap_or_else(|| {
                packed.nodes.push(vec![]);
                packed.free.push(self.capacity);
                packed.nodes.len() - 1
            });
            packed.nodes[node].push(*task);
            packed.free[node] = packed.free[node] - demand;
        }
        packed
    }
}

struct Search {
    tasks: Vec<Resources>,
    rest: Vec<Resources>,
    smallest: Vec<Resources>,
    capacity: Resources,
    best: usize,
    least: usize,
    steps: u64,
    open: Vec<Resources>,
}

impl Search {
    /// Places the tasks from `at` on in every way that can improve on the best solution, the first
    /// of them on machines from `from` on. Returns whether the search was completed.
    fn place(&mut self, at: usize, from: usize) -> bool {
        self.steps += 1;
        if self.steps.is_multiple_of(1024) {
            pillars_core::interrupt::tick();
        }
        if self.steps > STEPS {
            return false;
        }
        if at == self.tasks.len() {
            self.best = self.best.min(self.open.len());
            return true;
        }
        // Demand that does not fit into the open machines needs new ones. Free resources into which
        // no remaining task fits do not count.
        let useful = self.open.iter().filter(|free| self.smallest[at].fits(free));
        let room = useful.fold(Resources::default(), |sum, free| sum + *free);
        let lacks = self.rest[at] - room;
        let more = (lacks.dominant(&self.capacity) - 1e-9).ceil().max(0.0) as usize;
        if self.open.len() + more >= self.best || self.best == self.least {
            return true;
        }
        let task = self.tasks[at];
        // An equal task need not be tried on an earlier machine.
        let is_next_equal = self.tasks.get(at + 1) == Some(&task);
        let next_from = |node: usize| if is_next_equal { node } else { 0 };
        for node in from..self.open.len() {
            let free = self.open[node];
            // Of machines with equal free resources one is enough.
            if !task.fits(&free) || self.open[from..node].contains(&free) {
                continue;
            }
            self.open[node] = free - task;
            let ended = self.place(at + 1, next_from(node));
            self.open[node] = free;
            if !ended {
                return false;
            }
        }
        if self.open.len() + 1 >= self.best {
            return true;
        }
        self.open.push(self.capacity - task);
        let ended = self.place(at + 1, next_from(self.open.len() - 1));
        self.open.pop();
        ended
    }
}
