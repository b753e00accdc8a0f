#!/usr/bin/env bash
#SBATCH --job-name=vigil-sweep
#SBATCH --ntasks=1
#SBATCH --cpus-per-task=1
#SBATCH --mem=1G
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --output=vigil-sweep-%A-%a.log
# A sweep as a Slurm array: task i of n runs shard i of n. From the root of the repository, built with
# `dotnet build -c Release sim`, in a folder that every node sees:
#
#   export VIGIL_SWEEP=$PWD/sweeps/one VIGIL_EXECUTIONS=1000000
#   job=$(sbatch --parsable --array=1-64 deploy/slurm/sweep.sbatch)
#   sbatch --dependency=afterok:$job deploy/slurm/merge.sbatch
#
# Every node needs the .NET 10 runtime. Add options of the sweep, such as --seed, after sweep.sbatch. The result is in
# vigil-merge-<job>.log and merged.json.
#
# If a task is killed, Slurm shows DependencyNeverSatisfied for the merge job. Cancel that job, and submit both jobs
# again: finished shards end at once, and the other shards continue.
#
# deploy/slurm/prove tests these steps on one node. Several nodes with a network file system haven't been tested.
set -euo pipefail

: "${VIGIL_SWEEP:?set it to the folder of the sweep}"
: "${VIGIL_EXECUTIONS:?set it to the executions of the whole sweep}"
sim=${VIGIL_SIM:-$SLURM_SUBMIT_DIR/artifacts/bin/Vigil.Sim/release/Vigil.Sim.dll}

# A partial array would cover only part of the sweep without saying so.
if [ "$SLURM_ARRAY_TASK_MIN" != 1 ] || [ "$SLURM_ARRAY_TASK_MAX" != "$SLURM_ARRAY_TASK_COUNT" ]; then
  echo "the array must be 1-n, and is $SLURM_ARRAY_TASK_MIN-$SLURM_ARRAY_TASK_MAX" >&2
  exit 2
fi

# srun passes Slurm's signals to the simulator, which then saves its progress. Exit code 1 means a violated property,
# which the merge job reports; the task itself has succeeded.
srun dotnet "$sim" sweep --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" --out "$VIGIL_SWEEP" \
  -n "$VIGIL_EXECUTIONS" "$@" || [ $? -eq 1 ]
