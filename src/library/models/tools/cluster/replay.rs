//! The simulation when it replays a script.

use super::machine::{Machine, Node};
use super::script::{Happens, Script, What};
use pillars_core::sim::time::SimTime;

impl Machine<'_> {
    /// The next step of the replayed script that is still possible.
    pub(super) fn follows(&mut self) -> Option<Happens> {
        loop {
            let Some(Script::Follows(followed)) = self.script.as_deref_mut() else { return None };
            let (time, what) = followed.next()?;
            self.calendar.moves_to(SimTime::at(time));
            let happens = match what {
                What::Crashes(node) => {
                    let state = &mut self.nodes[node];
                    (state.down, state.life) = (1, state.life + 1);
                    Happens::Crashes { node }
                }
                What::Restarts(node, _) if self.nodes[node].down == 0 => continue,
                What::Restarts(node, lost_disk) => {
                    self.nodes[node].down = 0;
                    followed.restarts(node);
                    Happens::Restarts { node, lost_disk }
                }
                What::Rings(origin, node, name) => {
                    let Node { down, life, .. } = self.nodes[node];
                    let is_it = |it: &(Happens, usize, u32)| {
                        matches!(it.0, Happens::Rings { name: of, .. } if of == name)
                            && (it.1, it.2) == (node, life)
                    };
                    match followed.waits(origin, is_it) {
                        Some((happens, _, of)) if down == 0 && of == life => happens,
                        _ => continue,
                    }
                }
                What::Asks(origin, client, reads) => {
                    let is_it = |it: &(Happens, usize, u32)| matches!(it.0, Happens::Asks { client: of, .. } if of == client);
                    match followed.waits(origin, is_it) {
                        Some(_) => Happens::Asks { client, reads },
                        None => continue,
                    }
                }
                What::Rejects(origin) => match followed.held(origin) {
                    Some((Happens::Calls { request }, ..)) => Happens::Rejects { request },
                    _ => continue,
                },
                What::Booked(origin) => {
                    let Some((happens, node, life)) = followed.held(origin) else { continue };
                    match (happens, self.nodes[node].down > 0) {
                        (Happens::Arrives { message, .. }, true) => {
                            return Some(Happens::Lost { message });
                        }
                        (Happens::Calls { .. }, true) => continue,
                        // In a shorter run, the origin of a message can be that of a timer.
                        (Happens::Rings { .. }, _) if life != self.nodes[node].life => continue,
                        (Happens::Arrives { .. }, false) => self.delivered += 1,
                        _ => {}
                    }
                    happens
                }
            };
            if let Some(Script::Follows(followed)) = self.script.as_deref_mut() {
                followed.taken();
            }
            return Some(happens);
        }
    }
}
