#!/bin/bash
# All conformance cases in one process that stays, and a few as a user runs them. Exit status 1 if one failed.
#
# usage: cases.sh CASES METADATA QUORATE
set -euo pipefail

cases=$1 metadata=$2 quorate=$3 code=0
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

for kind in order corpus delta; do
  echo "$kind:"
  python3 "$here/run.py" "$cases/conformance.py" "$here/bin/Release/net11.0/Quorate.Tests.Conformance" "$cases/$kind" "$metadata" || code=1
done
echo "some by the command itself:"
python3 "$cases/conformance.py" "$cases" "$metadata" --sample 8 -- "$quorate" rg_test || code=1
exit "$code"
