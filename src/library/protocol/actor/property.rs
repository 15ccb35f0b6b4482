//! Safety properties that an actor declares itself, and that may remember the past.

use super::states::States;
use std::any::{Any, TypeId};
use std::fmt::{Debug, Write as _};

/// A safety property that an actor declares in `Actor::properties`. Unlike an invariant it has a memory, so it can
/// say that something never happens twice, or never changes, even across crashes.
///
/// This election is wrong, because every node that times out makes itself the leader of the next term. The property
/// remembers who has led each term.
///
/// ```
/// # use pillars_protocol::{tools::{actor::*}, data};
/// # use std::collections::BTreeMap;
/// data! { struct Member { term: u64 } }
///
/// impl Actor for Member {
///     type Object = NoClients;
///     type Message = ();
///     fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer((), 100.0..200.0) }
///     fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) { self.term += 1 }
///     fn properties() -> Vec<Property<Self>> {
///         vec![Property::new("one leader in a term", BTreeMap::new(), one_leader)]
///     }
/// }
///
/// fn one_leader(leaders: &mut BTreeMap<u64, usize>, node: usize, member: &Member, _: &States) -> Result<(), String> {
///     let first = *leaders.entry(member.term).or_insert(node);
///     if member.term > 0 && first != node {
///         return Err(format!("nodes {first} and {node} lead term {}", member.term));
///     }
///     Ok(())
/// }
///
/// let found = System::of(3, |_| Member { term: 0 }).fuzz(1);
/// assert_eq!(found.mistakes[0].property, "one leader in a term");
/// ```
///
/// All tools check properties. The model checker keeps the memory as a part of each state, and tells two memories apart
/// by their `Debug` texts. It leaves out steps that change nothing, so a property that notices those gets a question mark.
pub struct Property<A> {
    name: &'static str,
    check: Box<dyn Check<A>>,
}

impl<A: 'static> Property<A> {
    /// A property with this name. Each run begins with a copy of `memory`.
    ///
    /// After each step of a node, `check` gets the memory, the node's number, its new state, and the states of all
    /// nodes. If the property is violated, `check` returns an error that describes the contradiction.
    pub fn new<Memory: Clone + Debug + Send + Sync + 'static>(
        name: &'static str,
        memory: Memory,
        check: fn(&mut Memory, usize, &A, &States) -> Result<(), String>,
    ) -> Self {
        Self { name, check: Box::new(Remembering { memory, check }) }
    }
}

/// A promise that is broken, and the contradiction in words.
pub(crate) type Breach = (&'static str, String);

/// A check together with its memory.
trait Check<A>: Send + Sync {
    fn check(&mut self, node: usize, actor: &A, all: &States) -> Result<(), String>;
    fn copy(&self) -> Box<dyn Check<A>>;
    fn memory(&self) -> &dyn Debug;
}

struct Remembering<Memory, A> {
    memory: Memory,
    check: fn(&mut Memory, usize, &A, &States) -> Result<(), String>,
}

impl<Memory: Clone + Debug + Send + Sync + 'static, A: 'static> Check<A>
    for Remembering<Memory, A>
{
    fn check(&mut self, node: usize, actor: &A, all: &States) -> Result<(), String> {
        (self.check)(&mut self.memory, node, actor, all)
    }

    fn copy(&self) -> Box<dyn Check<A>> {
        Box::new(Self { memory: self.memory.clone(), check: self.check })
    }

    fn memory(&self) -> &dyn Debug {
        &self.memory
    }
}

/// The properties of one type of actor, without that type.
trait Declared: Send + Sync {
    fn actor(&self) -> TypeId;
    fn breach(&mut self, node: usize, actor: &dyn Any, all: &States) -> Option<Breach>;
    fn copy(&self) -> Box<dyn Declared>;
    fn write_memory(&self, text: &mut String);
}

impl<A: Any> Declared for Vec<Property<A>> {
    fn actor(&self) -> TypeId {
        TypeId::of::<A>()
    }

    fn breach(&mut self, node: usize, actor: &dyn Any, all: &States) -> Option<Breach> {
        let actor = actor.downcast_ref()?;
        self.iter_mut().find_map(|it| Some((it.name, it.check.check(node, actor, all).err()?)))
    }

    fn copy(&self) -> Box<dyn Declared> {
        let copy = |it: &Property<A>| Property { name: it.name, check: it.check.copy() };
        Box::new(self.iter().map(copy).collect::<Self>())
    }

    fn write_memory(&self, text: &mut String) {
        self.iter().for_each(|it| _ = writeln!(text, "{:?}", it.check.memory()));
    }
}

/// The properties of all roles, with what they remember of one run.
#[derive(Default)]
pub(crate) struct Monitor(Vec<Box<dyn Declared>>);

impl Clone for Monitor {
    fn clone(&self) -> Self {
        Self(self.0.iter().map(|it| it.copy()).collect())
    }
}

impl Monitor {
    /// Adds the properties of a type of actor, unless another role has that type already.
    #[inline(never)]
    pub fn add<A: Any>(&mut self, properties: Vec<Property<A>>) {
        let is_new = self.0.iter().all(|it| it.actor() != TypeId::of::<A>());
        if is_new && !properties.is_empty() {
            self.0.push(Box::new(properties));
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// What the properties remember, as a text.
    pub fn memory(&self) -> String {
        let mut text = String::new();
        self.0.iter().for_each(|it| it.write_memory(&mut text));
        text
    }

    /// The property that is violated after a step of this node, if one is.
    #[inline]
    pub fn breach(&mut self, node: usize, all: &States) -> Option<Breach> {
        let actor = all.nodes.get(node).filter(|it| !self.is_empty() && it.is_up)?.program.state();
        self.0.iter_mut().find_map(|properties| properties.breach(node, actor, all))
    }
}
