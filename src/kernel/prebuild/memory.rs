//! How much memory the process that runs cells may use, and how much its container has left.

use std::path::{Path, PathBuf};

/// The fraction of the available memory that the process may use, unless `PILLARS_MEMORY_MB` is set.
const SHARE: f64 = 0.8;

/// The limit in bytes; `None` if it is disabled (`PILLARS_MEMORY_MB=0`) or the machine's memory is unknown.
pub fn limit() -> Option<u64> {
    if let Ok(text) = std::env::var("PILLARS_MEMORY_MB")
        && let Ok(megabytes) = text.trim().parse::<u64>()
    {
        return (megabytes > 0).then(|| megabytes.saturating_mul(1 << 20));
    }
    default_limit(pillars_unix::memory(), Group::own().as_ref())
}

fn default_limit(physical: Option<u64>, group: Option<&Group>) -> Option<u64> {
    // The limit lasts as long as the process, so a group that is full at the moment does not decide it alone.
    let of_group = group.map(|group| group.room().unwrap_or(group.limit).max(group.limit / 4));
    Some(([physical, of_group].into_iter().flatten().min()? as f64 * SHARE) as u64)
}

/// The total memory in bytes: the physical memory, or the control group's limit if that is lower.
pub fn all() -> Option<u64> {
    [pillars_unix::memory(), Group::own().map(|group| group.limit)].into_iter().flatten().min()
}

/// A control group with a memory limit, as a container or a batch job has it.
pub struct Group {
    /// The limit in bytes.
    pub limit: u64,
    folder: PathBuf,
    names: &'static Names,
}

/// The names of files and fields in one version of control groups.
struct Names {
    limit: &'static str,
    usage: &'static str,
    /// The fields of `memory.stat` that count caches, which the system empties before it kills a process.
    caches: &'static [&'static str],
}

const VERSION_1: Names = Names {
    limit: "memory.limit_in_bytes",
    usage: "memory.usage_in_bytes",
    caches: &["total_active_file", "total_inactive_file"],
};

const VERSION_2: Names = Names {
    limit: "memory.max",
    usage: "memory.current",
    caches: &["active_file", "inactive_file", "slab_reclaimable"],
};

impl Group {
    /// The group around this process that has the lowest limit, if that is below the physical memory.
    pub fn own() -> Option<Self> {
        let groups = std::fs::read_to_string("/proc/self/cgroup").ok()?;
        let group = Self::tightest(&groups, Path::new("/sys/fs/cgroup"))?;
        pillars_unix::memory().is_none_or(|physical| group.limit < physical).then_some(group)
    }

    /// The bytes that the group's processes can still take.
    pub fn room(&self) -> Option<u64> {
        let used = number(&self.folder.join(self.names.usage))?;
        let fields = std::fs::read_to_string(self.folder.join("memory.stat")).ok()?;
        let fields = fields.lines().filter_map(|line| line.split_once(' '));
        let caches = fields.filter(|(name, _)| self.names.caches.contains(name));
        let cached: u64 = caches.filter_map(|(_, bytes)| bytes.parse::<u64>().ok()).sum();
        Some(self.limit.saturating_sub(used.saturating_sub(cached)))
    }

    /// `groups` is the content of `/proc/self/cgroup`. A container that sees only its own group finds it at `root`.
    fn tightest(groups: &str, root: &Path) -> Option<Self> {
        let limited = groups.lines().filter_map(|line| {
            let (kinds, path) = line.split_once(':')?.1.split_once(':')?;
            let (root, names) = match kinds {
                "" => (root.to_owned(), &VERSION_2),
                _ if kinds.split(',').any(|kind| kind == "memory") => {
                    (root.join("memory"), &VERSION_1)
                }
                _ => return None,
            };
            let own = root.join(path.trim_start_matches('/'));
            let around = own.ancestors().take_while(|folder| folder.starts_with(&root));
            let group = |folder: &Path| {
                Some(Self {
                    limit: number(&folder.join(names.limit))?,
                    folder: folder.into(),
                    names,
                })
            };
            around.filter_map(group).min_by_key(|group| group.limit)
        });
        limited.min_by_key(|group| group.limit)
    }
}

fn number(file: &Path) -> Option<u64> {
    std::fs::read_to_string(file).ok()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn root_with(files: &[(&str, &str)]) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let file = root.path().join(name);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, text).unwrap();
        }
        root
    }

    #[test]
    fn a_job_has_the_limit_of_its_group_and_a_container_that_of_the_root() {
        let root = root_with(&[
            ("slurm/job_1/task_0/memory.max", "max\n"),
            ("slurm/job_1/memory.max", "1000\n"),
            ("memory/memory.limit_in_bytes", "2000\n"),
        ]);
        for (groups, limit) in [
            ("0::/slurm/job_1/task_0\n", Some(1000)),
            ("0::/slurm\n", None),
            // Docker without a cgroup namespace: the path is the host's and does not exist in the container.
            ("5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n", Some(2000)),
            ("", None),
        ] {
            assert_eq!(Group::tightest(groups, root.path()).map(|it| it.limit), limit, "{groups}");
        }
    }

    #[test]
    fn cells_get_a_share_of_what_the_other_processes_of_a_container_leave() {
        let root = root_with(&[
            ("memory.max", "2000\n"),
            ("memory.current", "1500\n"),
            ("memory.stat", "anon 400\nshmem 100\nactive_file 600\ninactive_file 400\n"),
            ("memory/memory.limit_in_bytes", "2000\n"),
            ("memory/memory.usage_in_bytes", "2000\n"),
            ("memory/memory.stat", "active_file 70\ntotal_active_file 100\n"),
        ]);
        let [roomy, full] =
            ["0::/", "4:memory:/"].map(|it| Group::tightest(it, root.path()).unwrap());
        assert_eq!((roomy.room(), full.room()), (Some(1500), Some(100)));
        assert_eq!(default_limit(Some(8000), Some(&roomy)), Some(1200));
        assert_eq!(default_limit(Some(8000), Some(&full)), Some(400));
        assert_eq!(default_limit(Some(8000), None), Some(6400));
    }
}
