data! {
    type Ballot = (u64, usize);        // a round, and the node that leads it
    type Vote = Option<(Ballot, i64)>; // the last proposal that a node has accepted

    enum Synod {
        Retry,
        Prepare(Ballot),
        Promise(Ballot, Vote),
        Accept(Ballot, i64),
        Accepted(Ballot, i64),
        Decided(i64),
    }

    #[derive(Default)]
    struct Priest {
        // The acceptor. Both fields are also on disk.
        promised: Ballot,
        vote: Vote,

        // The proposer.
        ballot: Ballot,
        promises: BTreeMap<usize, Vote>, // in this ballot, by acceptor
        accepted: BTreeSet<usize>,       // who has voted in this ballot
        waiting: Vec<(Request, i64)>,    // the clients, with their values

        // The learner.
        decided: Option<i64>,
    }
}

impl Actor for Priest {
    type Object = ConsensusSpec;
    type Message = Synod;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if let Some((promised, vote)) = cx.read().pop() {
            self.promised = promised;
            self.vote = vote;
        }
    }

    fn on_request(&mut self, id: Request, call: ConsensusCall, cx: &mut Context<Self>) {
        let ConsensusCall::Propose(value) = call;
        self.waiting.push((id, value));
        cx.send(cx.node(), Synod::Retry); // the first try
    }

    fn on_message(&mut self, from: usize, message: Synod, cx: &mut Context<Self>) {
        let is_decision = matches!(message, Synod::Decided(_));
        if let Some(value) = self.decided
            && !is_decision
        {
            cx.send(from, Synod::Decided(value));
            return;
        }

        match message {
            Synod::Retry => self.start_ballot(cx),
            Synod::Prepare(ballot) => self.on_prepare(from, ballot, cx),
            Synod::Promise(ballot, vote) => self.on_promise(from, ballot, vote, cx),
            Synod::Accept(ballot, value) => self.on_accept(from, ballot, value, cx),
            Synod::Accepted(ballot, value) => self.on_accepted(from, ballot, value, cx),
            Synod::Decided(value) => self.on_decided(value, cx),
        }
    }
}

impl Priest {
    // Phase 1a.
    fn start_ballot(&mut self, cx: &mut Context<Self>) {
        let (round, _) = self.promised;
        self.ballot = (round + 1, cx.node());
        self.promises.clear();
        self.accepted.clear();

        self.promised = self.ballot;
        persist((self.promised, self.vote), cx); // never use a ballot twice

        cx.to_all(Synod::Prepare(self.ballot));
        cx.set_timer(Synod::Retry, 20.0..60.0);
    }

    // Phase 1b.
    fn on_prepare(&mut self, from: usize, ballot: Ballot, cx: &mut Context<Self>) {
        if ballot < self.promised {
            return;
        }

        self.promised = ballot;
        persist((self.promised, self.vote), cx);
        cx.send(from, Synod::Promise(ballot, self.vote));
    }

    // Phase 2a.
    fn on_promise(
        &mut self,
        from: usize,
        ballot: Ballot,
        vote: Vote,
        cx: &mut Context<Self>,
    ) {
        let has_proposed = self.promises.len() >= cx.majority();
        if ballot != self.ballot || has_proposed {
            return;
        }

        self.promises.insert(from, vote);
        if self.promises.len() >= cx.majority() {
            cx.to_all(Synod::Accept(ballot, self.value_to_propose()));
        }
    }

    // The value of the highest vote reported, or else that of the first client.
    fn value_to_propose(&self) -> i64 {
        let (_, own) = self.waiting[0];
        let votes = self.promises.values().flatten(); // leaves out each `None`

        match votes.max_by_key(|(ballot, _)| *ballot) {
            Some((_, voted)) => *voted,
            None => own,
        }
    }

    // Phase 2b.
    fn on_accept(
        &mut self,
        from: usize,
        ballot: Ballot,
        value: i64,
        cx: &mut Context<Self>,
    ) {
        let is_too_low = ballot < self.promised; // line A: keep the promise
        if is_too_low {
            return;
        }

        self.promised = ballot;
        self.vote = Some((ballot, value));
        persist((self.promised, self.vote), cx);
        cx.send(from, Synod::Accepted(ballot, value));
    }

    fn on_accepted(
        &mut self,
        from: usize,
        ballot: Ballot,
        value: i64,
        cx: &mut Context<Self>,
    ) {
        if ballot != self.ballot {
            return;
        }

        self.accepted.insert(from);
        if self.accepted.len() >= cx.majority() {
            cx.to_all(Synod::Decided(value));
        }
    }

    fn on_decided(&mut self, value: i64, cx: &mut Context<Self>) {
        self.decided = Some(value);
        cx.cancel_timer(Synod::Retry);

        for (id, _) in self.waiting.drain(..) {
            cx.reply(id, ConsensusReply::Decided(value));
        }
    }
}

pub fn system() -> System<ConsensusSpec> {
    System::of(3, |_| Priest::default())
}
