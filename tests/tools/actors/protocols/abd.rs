data! {
    #[derive(Copy, Default)]
    struct Stamped { version: (u64, usize), value: Option<i64> }

    enum Quorum {
        Query(Request),
        Found(Request, Stamped),
        Store(Request, Stamped),
        Stored(Request),
    }

    // A request in phase 1, with the copies that nodes have reported.
    struct Querying { call: RegisterCall, found: BTreeMap<usize, Stamped> }

    // A request in phase 2, with the nodes that have acknowledged.
    struct Storing { reply: RegisterReply, stored: BTreeSet<usize> }

    #[derive(Default)]
    struct Register {
        copy: Stamped, // also on disk
        querying: BTreeMap<Request, Querying>,
        storing: BTreeMap<Request, Storing>,
    }
}

impl Actor for Register {
    type Object = RegisterSpec;
    type Message = Quorum;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.copy = cx.read().pop().unwrap_or_default(); // the last record, if any
    }

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        if let RegisterCall::CompareAndSet(_, _) = call {
            cx.refuse(id);
            return;
        }

        let found = BTreeMap::new();
        self.querying.insert(id, Querying { call, found });
        cx.to_all(Quorum::Query(id));
    }

    fn on_message(&mut self, from: usize, message: Quorum, cx: &mut Context<Self>) {
        match message {
            Quorum::Query(id) => cx.send(from, Quorum::Found(id, self.copy)),
            Quorum::Found(id, copy) => self.on_found(from, id, copy, cx),
            Quorum::Store(id, copy) => self.on_store(from, id, copy, cx),
            Quorum::Stored(id) => self.on_stored(from, id, cx),
        }
    }

    // What pictures show of a node.
    fn label(&self) -> String {
        match self.copy.value {
            Some(value) => format!("{value}, version {:?}", self.copy.version),
            None => "empty".to_owned(),
        }
    }
}

impl Register {
    // Phase 1: find the newest copy in a majority.
    fn on_found(
        &mut self,
        from: usize,
        id: Request,
        copy: Stamped,
        cx: &mut Context<Self>,
    ) {
        let Some(querying) = self.querying.get_mut(&id) else {
            return;
        };
        querying.found.insert(from, copy);
        if querying.found.len() < cx.majority() {
            return;
        }

        let call = querying.call;
        let newest = *querying.found.values().max_by_key(|it| it.version).unwrap();
        self.querying.remove(&id);

        if let RegisterCall::Write(value) = call {
            let (counter, _) = newest.version;
            let version = (counter + 1, id.number()); // the request breaks ties
            let copy = Stamped {
                version,
                value: Some(value),
            };
            self.start_storing(id, copy, RegisterReply::Written, cx);
        } else if writes_back() {
            self.start_storing(id, newest, RegisterReply::Value(newest.value), cx);
        } else {
            cx.reply(id, RegisterReply::Value(newest.value));
        }
    }

    // Phase 2: store a copy at a majority, and only then reply.
    fn start_storing(
        &mut self,
        id: Request,
        copy: Stamped,
        reply: RegisterReply,
        cx: &mut Context<Self>,
    ) {
        let stored = BTreeSet::new();
        self.storing.insert(id, Storing { reply, stored });
        cx.to_all(Quorum::Store(id, copy));
    }

    fn on_store(
        &mut self,
        from: usize,
        id: Request,
        copy: Stamped,
        cx: &mut Context<Self>,
    ) {
        if copy.version > self.copy.version {
            self.copy = copy;
            persist(copy, cx);
        }
        cx.send(from, Quorum::Stored(id));
    }

    fn on_stored(&mut self, from: usize, id: Request, cx: &mut Context<Self>) {
        let Some(storing) = self.storing.get_mut(&id) else {
            return;
        };
        storing.stored.insert(from);

        if storing.stored.len() >= cx.majority() {
            cx.reply(id, storing.reply);
            self.storing.remove(&id);
        }
    }
}

pub fn system() -> System<RegisterSpec> {
    System::of(3, |_| Register::default())
}
