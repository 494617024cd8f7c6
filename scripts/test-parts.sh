# shellcheck shell=bash
# Runs the parts of ./test and counts their results. Sourced after test-servers.sh. FILTER is the user's filter or empty; LEVEL is 1,
# or empty for both levels. LAB_FILTER, if set, selects the end-to-end tests.

PART_SECONDS_MAX=2400 # twice what the longest takes on two slow cores
readonly HANG_SECONDS=600 # without the start or end of any test
# The scheduler suites run in memory, and with --long on real servers too. Tests that only real servers can run are marked "always".
readonly SHORT_RUN='(Run!=long|Run=always)'
readonly RESULTS=${QUORATE_TEST_RESULTS:-$ROOT/TestResults}
readonly SHARED=$ROOT/../shared # has the conformance cases, where there are any
readonly SIMULATION_HEAP=0x4000000 # its objects live briefly; in a larger first generation, most are never examined

LAUNCHER=()

# Results go to files, because parts run side by side.
note() { printf '%s\n' "$2" >>"$SCRATCH/$1"; } # times|problems|excerpts|counts LINE

suite_of() { echo "$ROOT/tests/$1/bin/Release/net11.0/Quorate.Tests.$1.dll"; } # PART

timed() { # NAME COMMAND...
  local began=$SECONDS
  "${@:2}"
  note times "$1: $((SECONDS - began)) s${IS_IDLE:+, in idle time}"
}

skip() { note counts "0 0 1"; note problems "Skipped: $1"; } # NAME_AND_REASON

# Runs a command within the time limit of a part, and sets STATUS.
run_bounded() { # NAME COMMAND...
  STATUS=0
  echo "=== $1"
  "${LAUNCHER[@]}" timeout --kill-after=60 "$PART_SECONDS_MAX" "${@:2}" </dev/null || STATUS=$?
  if ((STATUS == 124 || STATUS == 137)); then say "test: $1 timed out (limit: $PART_SECONDS_MAX s) or was killed"; fi
}

# Runs a program that counts as one test.
run_check() { # NAME COMMAND...
  timed "$1" run_bounded "$@"
  if ((STATUS)); then note counts "0 1 0"; note problems "Failed: $1"; else note counts "1 0 0"; fi
  # A CI service may keep only the end of the output.
  if ((STATUS)) && [[ -n ${IS_IDLE:-} ]]; then note excerpts "The end of $1:"$'\n'"$(tail -n 12 "$SCRATCH/idle.log")"; fi
}

# The number of tests with an outcome, from a result file.
counter() { # FILE NAME
  sed -n "s/.*<Counters .*\b$2=\"\([0-9]*\)\".*/\1/p" "$1" | head -n 1
}

# The message and our stack frames of the first failed tests, from a result file.
failures_in() { # FILE
  perl -0777 -ne 'while ($count++ < 4 && m{testName="([^"]*)"[^>]*outcome="Failed".*?<Message>(.*?)</Message>(.*?)</ErrorInfo>}gs) {
    my ($name, $message, $stack) = ($1, substr($2, 0, 2000), $3);
    print "$name:\n$message\n", map { "  at $_\n" } $stack =~ m{([^/\s]+:line \d+)}g }' "$1"
}

# Runs the xUnit tests of a part. With level 1, it leaves out those that have [Trait("Level", "2")].
run_suite() { # PART [LEVEL]
  timed "$1${2:+-$2}" execute_suite "$@"
  count_suite "$1${2:+-$2}"
}

# Sets STATUS.
execute_suite() { # PART [LEVEL]
  local name=$1${2:+-$2} filter=$FILTER blame=()
  # Names the tests that hang. A part that runs in idle time may get no processor for longer.
  [[ -n ${IS_IDLE:-}${QUORATE_TEST_LONG:-} ]] || blame=(--blame-hang-timeout "${HANG_SECONDS}s" --blame-hang-dump-type none)
  [[ -n $FILTER || -n ${QUORATE_TEST_LONG:-} || $1 == Containers ]] || filter=$SHORT_RUN
  [[ $1 != EndToEnd || -z $LAB_FILTER ]] || filter=$LAB_FILTER
  [[ -z ${2:-} ]] || filter="${filter:+$filter&}Level!=2"
  rm -f "$RESULTS/$name.trx"
  touch "$RUN/begun.$name"
  run_bounded "$name" dotnet test "$(suite_of "$1")" --nologo --logger "console;verbosity=minimal" \
    --logger "trx;LogFileName=$name.trx" --results-directory "$RESULTS" "${blame[@]}" ${filter:+--filter "$filter"}
}

# Adds the results of a suite that ended with STATUS.
count_suite() { # NAME
  local file=$RESULTS/$1.trx total passed failed
  if [[ -r $file ]]; then
    total=$(counter "$file" total) passed=$(counter "$file" passed) failed=$(counter "$file" failed)
    note counts "$passed $failed $((total - passed - failed))"
    sed -n '/outcome="Failed"/s/.*<UnitTestResult .*testName="\([^"]*\)".*/Failed: \1/p' "$file" >>"$SCRATCH/problems"
    failures_in "$file" >>"$SCRATCH/excerpts"
  fi
  if ((STATUS != 0 && ${failed:-0} == 0)); then
    note counts "0 1 0"
    note problems "Failed: $1 exited before running all of its tests"
  fi
  # Repeated in the summary, because a CI service may keep only the end of the output.
  find "$RESULTS" -name 'Sequence_*.xml' -newer "$RUN/begun.$1" \
    -exec sed -n '/Completed="False"/s/.*<Test Name="\([^"]*\)".*/Failed: \1 did not end/p' {} + >>"$SCRATCH/problems"
}

# Runs the command in the processor time that the function leaves idle.
run_beside() { # FUNCTION COMMAND...
  local idle
  run_idly "${@:2}" >"$SCRATCH/idle.log" 2>&1 &
  idle=$!
  "$1"
  wait "$idle" || die_with_log "$SCRATCH/idle.log" "${*:2} ended early"
  cat "$SCRATCH/idle.log"
}

run_idly() { # COMMAND...
  chrt --idle --pid 0 "$BASHPID" || true
  # With autogroups, that priority counts only within a session, and the servers have their own.
  [[ ! -w /proc/self/autogroup ]] || LAUNCHER=(setsid --wait sh -c 'echo 19 >/proc/self/autogroup; exec "$@"' sh)
  IS_IDLE=1 PART_SECONDS_MAX=$((2 * PART_SECONDS_MAX)) # it may get no processor until the other parts end
  "$@"
}

run_part() { # PART
  case $1 in
    Lint)
      command -v "$RUFF" >/dev/null || skip "ruff: neither it nor micromamba is installed"
      run_check Lint "$ROOT/scripts/lint" ;;
    Ansible) run_check Ansible "$ROOT/tests/Ansible/run" ;;
    Bed) run_check Bed env -C "$ROOT/tests/Install" /usr/bin/python3 -m unittest discover --start-directory selftest ;;
    Compatibility)
      if "$ROOT/scripts/build-release" --check "$("$ROOT/scripts/build-release" --list | tail -n 1)"; then
        run_check Compatibility "$ROOT/tests/Compatibility/run"
      else
        skip "Compatibility: this clone does not have the commit of the last release"
      fi ;;
    Conformance)
      if [[ -r $SHARED/conformance/conformance.py ]]; then
        run_check Conformance "$ROOT/tests/Conformance/cases.sh" "$SHARED/conformance" "$SHARED/reference/agent-metadata" "$CLI_PROGRAM"
      else
        skip "Conformance: the external test cases are not beside this checkout"
      fi ;;
    Unit) run_suite Unit "$LEVEL" ;;
    Simulation) DOTNET_GCgen0size=$SIMULATION_HEAP run_suite Simulation "$LEVEL" ;;
    Integration)
      if has_engine_containers; then say "Testcontainers starts RabbitMQ and PostgreSQL."; else start_servers; fi
      run_suite Integration "$LEVEL" ;;
    EndToEnd)
      start_servers
      run_suite EndToEnd "$LEVEL" ;;
    Storm) run_check "One minute of storm" "$ROOT/test" --storm --seed 1 ;;
    Containers)
      if prepare_containers "$SCRATCH"; then run_suite Containers; else skip "Containers: they need root, Docker, compose and images"; fi ;;
    Installed)
      if ((EUID == 0)) && docker image inspect "${BASE_IMAGES[0]}" >/dev/null 2>&1; then
        run_check Installed /usr/bin/python3 "$ROOT/tests/Install/main.py" ci --role primary --seed 1 --packages "$SCRATCH/packages"
      else
        skip "Installed: it needs root, Docker and the image ${BASE_IMAGES[0]}"
      fi ;;
  esac
}

# Fails unless a test has passed and none has failed.
print_summary() {
  local passed failed skipped
  note counts "0 0 0"
  note times "total: $SECONDS s"
  read -r passed failed skipped < <(awk '{ p += $1; f += $2; s += $3 } END { print p, f, s }' "$SCRATCH/counts")
  echo
  [[ ! -e $SCRATCH/excerpts ]] || cat "$SCRATCH/excerpts"
  cat "$SCRATCH/times"
  [[ ! -e $SCRATCH/problems ]] || sort -ru "$SCRATCH/problems"
  ((passed + failed > 0)) || echo "No test ran${FILTER:+; the filter is: $FILTER}."
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0 && passed > 0))
}
