# shellcheck shell=bash
# Runs the parts of ./test and counts their results. Sourced after test-servers.sh. FILTER is the user's filter or empty; LEVEL is 1, 2,
# or empty for both.

PART_SECONDS_MAX=2400 # twice what the longest takes on two slow cores
readonly HANG_SECONDS=600 # without the start or end of any test
# The scheduler suites run in memory, and with --long on real servers too. Tests that only real servers can run are marked "always".
readonly SHORT_RUN='(Run!=long|Run=always)'
readonly RESULTS="$ROOT/TestResults"
readonly SHARED=$ROOT/../shared # has the conformance cases, where there are any
readonly SIMULATION_HEAP=0x4000000 # its objects live briefly; in a larger first generation, most are never examined
readonly STORM_SEED=1152 # draws nearly every kind of fault; ./test --storm without a seed looks for more

PASSED=0 FAILED=0 SKIPPED=0 BROKEN=0 TIMES=() FAILURES=() SKIPS=() LAUNCHER=()

suite_of() { echo "$ROOT/tests/$1/bin/Release/net10.0/Quorate.Tests.$1.dll"; } # PART

timed() { # NAME COMMAND...
  local began=$SECONDS
  "${@:2}"
  TIMES+=("$1: $((SECONDS - began)) s")
}

skip() { SKIPPED=$((SKIPPED + 1)) SKIPS+=("$1"); } # NAME_AND_REASON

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
  if ((STATUS)); then FAILED=$((FAILED + 1)) FAILURES+=("$1"); else PASSED=$((PASSED + 1)); fi
}

# The number of tests with an outcome, from a result file.
counter() { # FILE NAME
  sed -n "s/.*<Counters .*\b$2=\"\([0-9]*\)\".*/\1/p" "$1" | head -n 1
}

# Runs the xUnit tests of a part. With a level, only the tests of that level: those of the second have [Trait("Level", "2")].
run_suite() { # PART [LEVEL]
  timed "$1${2:+-$2}" execute_suite "$@"
  count_suite "$1${2:+-$2}"
}

# Sets STATUS.
execute_suite() { # PART [LEVEL]
  local name=$1${2:+-$2} filter=$FILTER blame=()
  # Names the tests that hang. The simulation may get no CPU time for longer.
  [[ $1 == Simulation || -n ${QUORATE_TEST_LONG:-} ]] || blame=(--blame-hang-timeout "${HANG_SECONDS}s" --blame-hang-dump-type none)
  [[ -n $FILTER || -n ${QUORATE_TEST_LONG:-} || $1 == Containers ]] || filter=$SHORT_RUN
  case ${2:-} in
    1) filter="${filter:+$filter&}Level!=2" ;;
    2) filter="${filter:+$filter&}Level=2" ;;
  esac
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
    PASSED=$((PASSED + passed)) FAILED=$((FAILED + failed)) SKIPPED=$((SKIPPED + total - passed - failed))
    mapfile -t -O "${#FAILURES[@]}" FAILURES < <(sed -n '/outcome="Failed"/s/.*<UnitTestResult .*testName="\([^"]*\)".*/\1/p' "$file")
  fi
  ((STATUS == 0 || ${failed:-0} > 0)) || BROKEN=1
  # Repeated in the summary, because a CI service may keep only the end of the output.
  mapfile -t -O "${#FAILURES[@]}" FAILURES < <(find "$RESULTS" -name 'Sequence_*.xml' -newer "$RUN/begun.$1" \
    -exec sed -n '/Completed="False"/s/.*<Test Name="\([^"]*\)".*/\1 did not end/p' {} + | sort -u)
}

# Runs the second function in the time that the first leaves idle. Its parts must have no clock, so that a delay cannot change a result.
run_beside() { # FUNCTION IDLE_FUNCTION
  local idle passed failed skipped broken
  run_idly "$2" >"$SCRATCH/idle.log" 2>&1 &
  idle=$!
  "$1"
  wait "$idle" || die_with_log "$SCRATCH/idle.log" "$2 ended early"
  cat "$SCRATCH/idle.log"
  read -r passed failed skipped broken <"$SCRATCH/idle.counts"
  PASSED=$((PASSED + passed)) FAILED=$((FAILED + failed)) SKIPPED=$((SKIPPED + skipped)) BROKEN=$((BROKEN | broken))
  mapfile -t -O "${#TIMES[@]}" TIMES < <(sed '/^$/d; s/$/, in idle time/' "$SCRATCH/idle.times")
  mapfile -t -O "${#FAILURES[@]}" FAILURES < <(sed '/^$/d' "$SCRATCH/idle.failures")
  mapfile -t -O "${#SKIPS[@]}" SKIPS < <(sed '/^$/d' "$SCRATCH/idle.skips")
}

# Gives this subshell, and what it starts with LAUNCHER, only the CPU time that nothing else wants.
become_idle() {
  chrt --idle --pid 0 "$BASHPID" || true
  # With autogroups, that priority counts only within a session, and the servers have their own.
  [[ ! -w /proc/self/autogroup ]] || LAUNCHER=(setsid --wait sh -c 'echo 19 >/proc/self/autogroup; exec "$@"' sh)
}

# For a subshell, which passes its results on in files.
run_idly() { # FUNCTION
  become_idle
  PART_SECONDS_MAX=$((2 * PART_SECONDS_MAX)) # it may get no CPU time until the other parts end
  PASSED=0 FAILED=0 SKIPPED=0 TIMES=() FAILURES=() SKIPS=()
  "$1"
  echo "$PASSED $FAILED $SKIPPED $BROKEN" >"$SCRATCH/idle.counts"
  printf '%s\n' "${TIMES[@]}" >"$SCRATCH/idle.times"
  printf '%s\n' "${FAILURES[@]}" >"$SCRATCH/idle.failures"
  printf '%s\n' "${SKIPS[@]}" >"$SCRATCH/idle.skips"
}

run_part() { # PART
  local layout incidents
  case $1 in
    Lint)
      command -v "$RUFF" >/dev/null || skip "ruff: neither it nor micromamba is installed"
      run_check Lint "$ROOT/scripts/lint" ;;
    Ansible) run_check Ansible "$ROOT/tests/Ansible/run" ;;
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
    Unit) run_suite Unit ;;
    Simulation) DOTNET_GCgen0size=$SIMULATION_HEAP run_suite Simulation "$LEVEL" ;;
    Integration)
      if has_engine_containers; then say "Testcontainers starts RabbitMQ and PostgreSQL."; else start_servers; fi
      run_suite Integration "$LEVEL" ;;
    EndToEnd)
      start_servers
      run_suite EndToEnd "$LEVEL" ;;
    Storm)
      [[ $LEVEL == 2 ]] || run_suite Storm
      [[ $LEVEL == 1 || -n $FILTER ]] ||
        run_check "One minute of storm" "$ROOT/tests/Storm/bin/Release/net10.0/Quorate.Tests.Storm" --minutes 1 --seed "$STORM_SEED" ;;
    Clones)
      if ((EUID == 0)); then
        run_check Clones "$ROOT/tests/Clones/run" --programs "$QUORATE_TEST_PUBLISHED"
      else
        skip "Clones: Pacemaker needs root"
      fi ;;
    Containers)
      if prepare_containers "$SCRATCH"; then run_suite Containers; else skip "Containers: they need root, Docker, compose and images"; fi ;;
    Installed)
      if ((EUID == 0)) && docker image inspect "${BASE_IMAGES[0]}" >/dev/null 2>&1; then
        for layout in three pair; do
          incidents=(power-loss)
          [[ $layout == pair ]] || incidents=(stalled-etcd-12s power-loss)
          run_check "Installed-$layout" /usr/bin/python3 "$ROOT/tests/Install/main.py" incident "${incidents[@]}" --layout "$layout" \
            --role primary --seed 1 --packages "$SCRATCH/packages"
        done
      else
        skip "Installed: it needs root, Docker and the image ${BASE_IMAGES[0]}"
      fi ;;
  esac
}

# Fails unless a test has passed and none has failed.
print_summary() {
  echo
  printf '%s\n' "${TIMES[@]}"
  ((${#SKIPS[@]} == 0)) || printf 'Skipped: %s\n' "${SKIPS[@]}"
  ((${#FAILURES[@]} == 0)) || printf 'Failed: %s\n' "${FAILURES[@]}"
  ((BROKEN == 0)) || echo "A suite exited before running all of its tests; see above."
  ((PASSED + FAILED > 0)) || echo "No test ran${FILTER:+; the filter is: $FILTER}."
  echo "$PASSED passed, $FAILED failed, $SKIPPED skipped"
  ((FAILED == 0 && BROKEN == 0 && PASSED > 0))
}
