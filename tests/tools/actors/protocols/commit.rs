data! {
    type Values = BTreeMap<u64, Option<i64>>; // what a shard has read, by key

    enum Commit {
        Prepare(Request, Transaction),
        Yes(Request, Values),
        No(Request),
        Decision(Request, bool), // true is "commit"
        Ask(Request),            // also the timer of a shard in doubt
    }
}
use Commit::{Ask, Decision, No, Prepare, Yes};

const COORDINATOR: usize = 0;

data! {
    #[derive(Default)]
    struct Coordinator {
        votes: BTreeMap<Request, BTreeMap<usize, Values>>, // of the open transactions
        committed: Vec<Request>,                           // also on disk
    }
}

impl Actor for Coordinator {
    type Object = TransactionSpec;
    type Message = Commit;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.committed = cx.read();
    }

    fn on_request(&mut self, id: Request, call: Transaction, cx: &mut Context<Self>) {
        self.votes.insert(id, BTreeMap::new());
        cx.to_role("shard", Prepare(id, call));
    }

    fn on_message(&mut self, from: usize, message: Commit, cx: &mut Context<Self>) {
        match message {
            Yes(id, values) if self.is_open(id) => self.on_yes(from, id, values, cx),
            No(id) | Ask(id) if self.is_open(id) => self.abort(id, cx),
            Yes(id, _) | No(id) | Ask(id) => self.announce(id, cx), // decided earlier
            _ => {}
        }
    }
}

impl Coordinator {
    fn is_open(&self, id: Request) -> bool {
        self.votes.contains_key(&id)
    }

    fn on_yes(
        &mut self,
        from: usize,
        id: Request,
        values: Values,
        cx: &mut Context<Self>,
    ) {
        let votes = self.votes.get_mut(&id).unwrap();
        votes.insert(from, values);

        if votes.len() == cx.role("shard").len() {
            self.commit(id, cx);
        }
    }

    fn commit(&mut self, id: Request, cx: &mut Context<Self>) {
        let votes = self.votes.remove(&id).unwrap();
        self.committed.push(id);
        persist(id, cx); // line B: the commit point

        let mut read = Values::new();
        for (_shard, values) in votes {
            read.extend(values);
        }
        cx.reply(id, Committed(read));
        self.announce(id, cx);
    }

    fn abort(&mut self, id: Request, cx: &mut Context<Self>) {
        self.votes.remove(&id);
        cx.refuse(id);
        self.announce(id, cx);
    }

    fn announce(&self, id: Request, cx: &mut Context<Self>) {
        let commits = self.committed.contains(&id); // no record: presumed abort
        cx.to_role("shard", Decision(id, commits));
    }
}

data! {
    #[derive(Default)]
    struct Shard {
        values: BTreeMap<u64, i64>,
        seen: BTreeSet<Request>,              // the transactions that it has voted on
        lock: Option<(Request, Transaction)>, // the holder, with this shard's writes
    }
}

impl Actor for Shard {
    type Object = TransactionSpec;
    type Message = Commit;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        *self = cx.read().pop().unwrap_or_default();

        if let Some((id, _)) = self.lock {
            cx.set_timer(Ask(id), 50.0); // still in doubt
        }
    }

    fn on_message(&mut self, _from: usize, message: Commit, cx: &mut Context<Self>) {
        match message {
            Prepare(id, transaction) => self.on_prepare(id, transaction, cx),
            Decision(id, commits) => self.on_decision(id, commits, cx),
            Ask(id) => {
                cx.send(COORDINATOR, Ask(id));
                cx.set_timer(Ask(id), 50.0);
            }
            _ => {}
        }
    }
}

impl Shard {
    fn on_prepare(
        &mut self,
        id: Request,
        mut transaction: Transaction,
        cx: &mut Context<Self>,
    ) {
        if self.seen.contains(&id) {
            return; // a duplicate
        }
        self.seen.insert(id);

        if self.lock.is_some() {
            cx.send(COORDINATOR, No(id));
            return;
        }

        let mut read = Values::new();
        for key in &transaction.reads {
            if is_mine(*key, cx) {
                read.insert(*key, self.values.get(key).copied());
            }
        }

        transaction.writes.retain(|key, _| is_mine(*key, cx));
        self.lock = Some((id, transaction));
        persist(self.clone(), cx);

        cx.send(COORDINATOR, Yes(id, read));
        cx.set_timer(Ask(id), 50.0);
    }

    fn on_decision(&mut self, id: Request, commits: bool, cx: &mut Context<Self>) {
        let Some((holder, transaction)) = self.lock.clone() else {
            return;
        };
        if holder != id {
            return;
        }

        if commits {
            self.values.extend(transaction.writes);
        }
        self.lock = None;
        cx.cancel_timer(Ask(id));
    }
}

// The keys are dealt out to the shards in turn.
fn is_mine(key: u64, cx: &Context<Shard>) -> bool {
    let shards = cx.peers();
    let owner = shards.start + key as usize % shards.len();
    owner == cx.node()
}

pub fn system() -> System<TransactionSpec> {
    System::new()
        .role("coordinator", 1, |_| Coordinator::default())
        .role("shard", 2, |_| Shard::default())
        .liveness(Liveness::AfterFaults)
}
