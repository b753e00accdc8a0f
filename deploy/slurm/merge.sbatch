#!/usr/bin/env bash
#SBATCH --job-name=vigil-merge
#SBATCH --ntasks=1
#SBATCH --cpus-per-task=1
#SBATCH --mem=2G
#SBATCH --output=vigil-merge-%j.log
# Merges the shards of deploy/slurm/sweep.sbatch, which says how to submit this job. The job fails if a property failed.
set -euo pipefail

: "${VIGIL_SWEEP:?set it to the folder of the sweep}"
sim=${VIGIL_SIM:-$SLURM_SUBMIT_DIR/artifacts/bin/Vigil.Sim/release/Vigil.Sim.dll}
exec dotnet "$sim" merge "$VIGIL_SWEEP" --out "$VIGIL_SWEEP/merged.json" "$@"
