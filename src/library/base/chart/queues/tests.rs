use super::*;
use crate::prelude::*;

const SEED: u64 = 1917;

fn note(picture: &QueueAnimation) -> String {
    picture.reel().note
}

#[test]
fn the_curve_counts_the_customers_that_are_observed() {
    let queue = Queue::mm1(0.9, 1.0);
    let (picture, observed) = (queue.animate(100, SEED), queue.observe(100, SEED));
    let reel = picture.reel();
    let [arrivals, waits, services] = ["arrival", "wait", "service"].map(|it| observed.column(it));
    let stays: Vec<_> =
        (0..100).map(|k| (arrivals[k], arrivals[k] + waits[k] + services[k])).collect();

    let curve = &reel.lanes[0].curves[0];
    assert_eq!(curve.levels.len(), reel.times.len() - 1);
    for (step, jobs) in &curve.levels {
        let time = reel.times[*step] + 1e-9;
        let present = stays.iter().filter(|(from, to)| (from..to).contains(&&time));
        assert_eq!(present.count(), *jobs as usize);
    }
    let area: f64 = stays.iter().map(|(from, to)| to.min(reel.span()) - from).sum();
    assert!((reel.means(curve, [reel.span()].into_iter())[0] - area / reel.span()).abs() < 1e-9);
}

#[test]
fn the_note_says_what_the_runs_have_in_common() {
    let beside = |other| note(&Queue::mmc(2.1, 1.0, 3).animate(50, SEED).beside(other));
    assert!(beside(Balancer::memoryless(0.7, 3).animate(50, SEED)).contains("the same work"));
    assert!(beside(Queue::mm1(2.1, 3.0).animate(80, SEED)).contains("same times in each run."));
    assert!(beside(Queue::mm1(2.1, 3.0).animate(50, 1)).contains("different arrivals"));
}

#[test]
fn an_arrival_is_one_step_in_all_runs_in_spite_of_rounding() {
    let separate = Balancer::memoryless(0.7, 3).animate(50, SEED);
    let picture = Queue::mmc(2.1, 1.0, 3).animate(50, SEED).beside(separate);
    let reel = picture.reel();
    let joins = |lane: usize| -> Vec<usize> {
        let moves = reel.lanes[lane].moves.iter();
        moves.filter(|(_, it)| it.change.gain() > 0).map(|(step, _)| *step).collect()
    };
    assert_eq!((joins(0).len(), joins(0)), (50, joins(1)));
}

#[test]
fn a_station_names_where_its_jobs_go() {
    let stations = ["web", "disk"].map(|name| Station::new(name, Distribution::erlang(2, 0.2), 1));
    let picture =
        Network::open(&stations, &[1.0, 0.0], &[[0.0, 0.5], [1.0, 0.0]]).animate(50, SEED);
    let reel = picture.reel();
    assert_eq!([0, 1].map(|site| reel.lanes[0].next_of(site).join(" ")), ["disk out", "web"]);
}

#[test]
fn a_long_run_says_that_it_is_cut() {
    let picture = Queue::mm1(1.5, 1.0).animate(1_000_000, SEED);
    assert!(note(&picture).contains("a picture holds at most 12,000 moves"));
    assert!(picture.bundle().text("text/html").unwrap().contains("The run is cut after"));
    assert_eq!(note(&Queue::mm1(1.5, 1.0).animate(100, SEED)), "");
}

#[test]
fn two_hundred_steps_take_less_than_60_kb_and_the_same_bytes_each_time() {
    let picture = || Queue::mm1(0.8, 1.0).animate(105, SEED).title("One server");
    assert!(picture().reel().times.len() > 200);
    let bundle = picture().bundle();
    assert!(format!("{bundle:?}") == format!("{:?}", picture().bundle()));
    let formats = ["text/plain", "text/html", "image/png"];
    let bytes: usize = formats.iter().map(|it| bundle.text(it).unwrap().len()).sum();
    assert!(bytes <= 60_000, "{bytes}");
}

#[test]
fn the_still_is_described_in_words() {
    let arrivals = Arrivals::trace(&[1.0, 2.0, 2.5]);
    let picture = Queue::new(arrivals, Distribution::deterministic(2.0), 1).animate(9, SEED);
    let bundle = picture.named("<b>").title("Three").bundle();
    let words = "Three. <b>, 3 arrivals. Jobs present: at most 3, mean 1.36.";
    assert_eq!(bundle.text("text/plain"), Some(words));
    let html = bundle.text("text/html").unwrap();
    assert!(html.contains("The jobs at time 2.5,") && !html.contains("<b>"));
}

#[test]
fn a_picture_is_saved_by_the_extension_of_its_file() {
    let picture = Queue::mm1(1.5, 1.0).animate(5, SEED);
    let folder = std::env::temp_dir().join(format!("pillars-queues-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    for (name, start) in [("a.html", &b"<!DOCTYPE"[..]), ("a.svg", b"<svg"), ("a.PNG", b"\x89PNG")]
    {
        picture.save(folder.join(name)).unwrap();
        assert!(std::fs::read(folder.join(name)).unwrap().starts_with(start));
    }
    assert!(picture.save(folder.join("a.gif")).unwrap_err().contains(".html, .svg or .png"));
    std::fs::remove_dir_all(&folder).unwrap();
    assert!(picture.save(folder.join("a.svg")).unwrap_err().starts_with("cannot write"));
}

#[test]
#[should_panic(expected = "a picture holds at most 4 runs, but this one has 5")]
fn a_fifth_run_is_refused() {
    let one = || Queue::mm1(1.5, 1.0).animate(5, SEED);
    (0..4).fold(one(), |picture, _| picture.beside(one()));
}
