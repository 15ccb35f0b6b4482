//! Programs: the steps that a transaction takes when a store runs it.

/// The steps of one transaction, for `Store::run`. The commit after the last step is implied.
///
/// ```
/// # use pillars_protocol::tools::isolation::*;
/// # use pillars_truth::transactions::*;
/// let transfer = Program::new().read("x").add("x", -10).read("y").add("y", 10);
/// let run = Store::new(IsolationLevel::Snapshot).holds("x", 100).run(&[transfer], 1);
/// assert_eq!((run.values["x"], run.values["y"]), (90, 10));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Program {
    pub(super) steps: Vec<Step>,
}

/// One step of a [`Program`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Reads the object of this name.
    Read(String),
    /// Writes this value to the object of this name.
    Set(String, i64),
    /// Writes to the object of this name the value that the transaction last read from it, plus
    /// this amount.
    Add(String, i64),
    /// Commits at once, without the remaining steps, if the sum of all values read so far is below
    /// this number.
    StopIfSumBelow(i64),
    /// Aborts the transaction.
    Abort,
}

impl Program {
    /// Creates a transaction without steps.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a step that reads an object.
    ///
    /// # Panics
    /// If the name of the object does not consist of letters.
    #[track_caller]
    pub fn read(self, object: &str) -> Self {
        let object = name("Program::read", object);
        self.step(Step::Read(object))
    }

    /// Adds a step that writes a value to an object.
    ///
    /// # Panics
    /// If the name of the object does not consist of letters.
    #[track_caller]
    pub fn set(self, object: &str, value: i64) -> Self {
        let object = name("Program::set", object);
        self.step(Step::Set(object, value))
    }

    /// Adds a step that writes to an object the value that the transaction last read from it, plus
    /// `amount`.
    ///
    /// # Panics
    /// If no earlier step reads the object, or its name does not consist of letters.
    #[track_caller]
    pub fn add(self, object: &str, amount: i64) -> Self {
        let object = name("Program::add", object);
        assert!(
            self.steps.contains(&Step::Read(object.clone())),
            "Program::add: {object} must be read before an amount can be added to it; put \
             read({object:?}) before this step"
        );
        self.step(Step::Add(object, amount))
    }

    /// Adds a condition: if the sum of all values read so far is below `sum`, the transaction
    /// commits here and skips the steps that follow.
    pub fn stop_if_sum_below(self, sum: i64) -> Self {
        self.step(Step::StopIfSumBelow(sum))
    }

    /// Adds a step that aborts the transaction, as when a user cancels it.
    pub fn abort(self) -> Self {
        self.step(Step::Abort)
    }

    pub(super) fn step(mut self, step: Step) -> Self {
        self.steps.push(step);
        self
    }

    /// Creates the standard example of write skew: a doctor reads which doctors are on call, and
    /// goes off call if at least two are (Cahill, Röhm and Fekete 2008, section 2.1).
    ///
    /// Each doctor is an object that holds 1 while on call and 0 otherwise.
    ///
    /// # Panics
    /// If `doctor` is not one of `doctors`, or a name does not consist of letters.
    ///
    /// ```
    /// # use pillars_protocol::tools::isolation::*;
    /// # use pillars_truth::transactions::*;
    /// let doctors = ["alice", "bob"];
    /// let programs = doctors.map(|doctor| Program::goes_home(doctor, &doctors));
    /// let hospital = Store::new(IsolationLevel::SerializableSnapshot).holds("alice", 1).holds("bob", 1);
    /// // A serializable store keeps one of them on call.
    /// assert_eq!(hospital.run(&programs, 1).values.values().sum::<i64>(), 1);
    /// ```
    #[track_caller]
    pub fn goes_home(doctor: &str, doctors: &[&str]) -> Self {
        assert!(
            doctors.contains(&doctor),
            "Program::goes_home: {doctor:?} must be one of the doctors, but the list is {doctors:?}"
        );
        let looks = doctors.iter().fold(Self::new(), |program, doctor| program.read(doctor));
        looks.stop_if_sum_below(2).set(doctor, 0)
    }
}

/// Checks the name of an object. Only letters are allowed, because a number after the name denotes
/// a version.
#[track_caller]
pub(super) fn name(place: &str, object: &str) -> String {
    assert!(
        !object.is_empty() && object.chars().all(char::is_alphabetic),
        "{place}: the name of an object must be made of letters, as in \"x\", but it is {object:?}"
    );
    object.to_owned()
}
