#!/bin/bash
# Measures the sweeps of a notebook in parts, one part in each task of a job array. docs/operators.md has the commands.
#
# The tasks inherit your environment, including PATH. Every node needs a linker, and must see `pillars`, Rust, the
# notebook's folder, and Pillars' folders for data and the cache at the same paths. A shared home provides those folders.
# Otherwise, set PILLARS_HOME to a shared, writable folder before you run `pillars install`. A task that finds no library
# starts to compile one. Each task writes its log to slurm-JOB_TASK.out.
#
# If a running task is requeued, it loses only the point that it was measuring, and `sbatch --wait` waits for it. If a
# task fails or is killed, `sbatch --wait` fails too. In that case, repeat the command with the same --array.
#
# `.ci/full library slurm` tests both events on Debian 12's Slurm 22.05.8, in a cluster that has one node and does not enforce
# the memory limit.
#
#SBATCH --job-name=sweep
#SBATCH --array=0-99
#SBATCH --cpus-per-task=1
#SBATCH --mem=1G
#SBATCH --time=04:00:00
# The tasks find `pillars`, Rust and the library through the environment of `sbatch`.
#SBATCH --export=ALL
# A task that is requeued continues where it stopped, and keeps its log.
#SBATCH --requeue
#SBATCH --open-mode=append
notebook=${1:?name the notebook: sbatch slurm.sh notebook.ipynb}
# Each node compiles cells in a local folder, even if the cluster sets TMPDIR to a shared one.
unset TMPDIR
export RAYON_NUM_THREADS=$SLURM_CPUS_PER_TASK
exec pillars run --parts parts --index "$SLURM_ARRAY_TASK_ID" --of "$SLURM_ARRAY_TASK_COUNT" "$notebook"
