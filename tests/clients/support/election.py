"""A cell with a faulty election, and the steps that give it two leaders."""

ELECTION = """data! {
    #[derive(Default)]
    struct Voter { term: u64, voted_for: Option<usize>, leads: bool }
    enum Ballot { Timeout, Ask(u64), Vote(u64) }
}
impl Actor for Voter {
    type Object = NoClients;
    type Message = Ballot;
    fn on_start(&mut self, cx: &mut Context<Self>) {
        (self.term, self.voted_for) = cx.read().pop().unwrap_or_default();
        cx.set_timer(Ballot::Timeout, 150.0..300.0);
    }
    fn on_message(&mut self, from: usize, message: Ballot, cx: &mut Context<Self>) {
        match message {
            Ballot::Timeout => {
                *self = Voter { term: self.term + 1, voted_for: Some(from), leads: false };
                cx.write((self.term, self.voted_for));
                cx.sync();
                cx.broadcast(Ballot::Ask(self.term));
            }
            Ballot::Ask(term) if term > self.term => {
                *self = Voter { term, voted_for: Some(from), leads: false };
                cx.write((self.term, self.voted_for)); // but does not sync
                cx.send(from, Ballot::Vote(term));
            }
            Ballot::Vote(term) if term == self.term => self.leads = true, // two of three votes
            _ => {}
        }
    }
    fn label(&self) -> String {
        if self.leads { format!("leader of term {}", self.term) } else { String::new() }
    }
}
let system = System::of(3, |_| Voter::default()).invariant("one leader in a term", |nodes| {
    let mut terms = BTreeSet::new();
    nodes.of::<Voter>().filter(|it| it.leads).all(|it| terms.insert(it.term))
});"""

TWO_LEADERS = [
    "node 0 times out: Timeout",
    "node 0 syncs",
    "node 2 times out: Timeout",
    "node 2 syncs",
    "node 1 receives from node 0: Ask(1)",
    "node 0 receives from node 1: Vote(1)",
    "node 1 crashes and loses 1 unsynced write",
    "node 1 restarts",
    "node 1 receives from node 2: Ask(1)",
    "node 2 receives from node 1: Vote(1)",
]
BROKEN = "Step 10 breaks the promise “one leader in a term”"
