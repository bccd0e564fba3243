# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Runs the jobs of ./trijet test, each with a log of its own, and adds up their results. Sourced.
#
# A job runs once, however often its name is asked for. So a stage can name the jobs that it builds on.

# Logs and results go to directory $1.
begin_jobs() {
  rm -rf "$1"
  mkdir -p "$1"
  : >"$1/results"
  resume_jobs "$1"
}

# Continues the run in directory $1. Jobs that ended keep their results, also if they failed: nothing is retried.
resume_jobs() {
  logs=$1 shared=() begun=()
  rm -f "$logs/interrupted"
}

# Call it before jobs are killed, so that they leave no result.
interrupt_jobs() { [ -z "${logs:-}" ] || : >"$logs/interrupted"; }

# job NAME COMMAND...: runs it, and prints how it went. A job that reports no tests counts as one.
job() { ! is_due "$1" || run_job "$@"; }

# The same in the background, once a processor is free.
share() {
  is_due "$1" || return 0
  await_fewer_than "$(nproc)"
  run_job "$@" &
  shared+=($!)
}

await_shared() { await_fewer_than 1; }

# when_idle NAME COMMAND...: returns at once. The job gets only the processor time that all others leave.
when_idle() {
  is_due "$1" || return 0
  { chrt --idle -p 0 "$BASHPID" 2>/dev/null || renice -n 19 -p "$BASHPID" >/dev/null
    lock_a_processor idle
    run_job "$@"
  } &
}

# patiently NAME COMMAND...: returns at once. The job gets a smaller share of the processors than the foreground's.
# await_shared waits for it.
patiently() {
  is_due "$1" || return 0
  { renice -n 5 -p "$BASHPID" >/dev/null 2>&1
    lock_a_processor patient
    run_job "$@"
  } &
  shared+=($!)
}

# Waits for one of as many locks of kind $1 as there are processors, and holds it until this process ends.
lock_a_processor() {
  local next=0 count
  count=$(nproc)
  exec 5>"$logs/$1-queue" && flock 5
  until exec 6>"$logs/$1-$((next++ % count))" && flock -w 0.5 6; do :; done
  exec 5>&-
}

# Counts job $1 among those of this run, and succeeds unless it has begun or ended before.
is_due() {
  [[ " ${begun[*]} " != *" $1 "* ]] || return 1
  begun+=("$1")
  grep -q "^$1 " "$logs/results" || return 0
  print_result "$1" ' (before the interruption)'
  return 1
}

run_job() {
  local name=$1 log=$logs/$1.log reports=$logs/$1 began=$SECONDS code=0 passed failed skipped user=0 system=0
  shift
  rm -rf "$reports"
  # In the background, so that Ctrl-C does not have to wait for it.
  { TIMEFORMAT='%0U %0S' && time { ("$@") >"$log" 2>&1 </dev/null 6>&-; }; } 2>"$log.time" &
  wait $! || code=$?
  [ ! -e "$logs/interrupted" ] || return 0
  read -r user system < <(tail -n 1 "$log.time")
  read -r passed failed skipped < <(counts "$reports" "$log")
  if [ "$code" != 0 ] && [ "$failed" = 0 ]; then failed=1; elif [ $((passed + failed + skipped)) = 0 ]; then passed=1; fi
  echo "$name $passed $failed $skipped $((SECONDS - began)) $((user + system))" >>"$logs/results"
  # In one piece, because other jobs print too.
  printf '%s\n' "$(print_result "$name")"
  rm "$log.time"
}

# print_result NAME [REMARK]
print_result() {
  local log=$logs/$1.log passed failed skipped seconds cpu
  read -r _ passed failed skipped seconds cpu < <(grep -m 1 "^$1 " "$logs/results")
  [ "$failed" = 0 ] || failures "$log"
  printf '  %-6s %-26s %4d passed, %d failed, %d skipped, %d s, %d s of CPU%s\n' "$([ "$failed" = 0 ] && echo ok || echo FAILED)" "$1" \
    "$passed" "$failed" "$skipped" "$seconds" "$cpu" "${2:-}"
  [ "$skipped" = 0 ] || grep -hoE '(Assumption failed: |TestAbortedException: |SKIPPED: ).*' "$log" | sort -u | sed 's/^/         /'
}

# Forgets a job as soon as it has ended: in a long run another process gets its number.
await_fewer_than() {
  local each
  while :; do
    for each in "${!shared[@]}"; do kill -0 "${shared[each]}" 2>/dev/null || unset 'shared[each]'; done
    [ ${#shared[@]} -ge "$1" ] || return 0
    sleep 0.2
  done
}

# counts REPORTS LOG: passed, failed and skipped, from JUnit's report or else from a last line `N passed, N failed`.
counts() {
  local head name
  if head=$(grep -m 1 -h '<testsuite ' "$1/TEST-junit-jupiter.xml" 2>/dev/null); then
    local -A count
    for name in tests skipped failures errors; do
      [[ $head =~ \ $name=\"([0-9]+)\" ]]
      count[$name]=${BASH_REMATCH[1]}
    done
    echo $((count[tests] - count[skipped] - count[failures] - count[errors])) $((count[failures] + count[errors])) "${count[skipped]}"
  elif [ -d "$1" ]; then
    echo 0 1 0 # JUnit ended before it wrote its report
  elif [[ $(tail -n 1 "$2") =~ ^([0-9]+)' passed, '([0-9]+)' failed'$ ]]; then
    echo "${BASH_REMATCH[1]} ${BASH_REMATCH[2]} 0"
  elif grep -q 'SKIPPED: ' "$2"; then
    echo 0 0 1
  else
    echo 0 0 0
  fi
}

# What a log says about the failure: JUnit's list without the frames of libraries, or else its end.
failures() {
  if grep -q ':: FAILED$' "$1"; then
    awk '!/^\t/ { shown = /:: FAILED$/ } shown && (!/^\t+at / || /at io\.trijet/)' "$1" | head -n 100
  else
    tail -n 60 "$1"
  fi | cut -c 1-400
  echo "  all of it: $1"
}

# Waits for all jobs, and prints the totals; fails if a job did, or left no result: it was killed, or the disk is full.
end_jobs() {
  local name
  wait
  for name in "${begun[@]}"; do grep -m 1 "^$name " "$logs/results" || echo "$name 0 1 0"; done | awk -v seconds="$SECONDS" '
    { passed += $2; failed += $3; skipped += $4; if ($3 > 0) red = red " " $1 }
    END { print "trijet: " (failed ? "NOT green after " seconds " s:" red : "all green in " seconds " s")
      printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped
      exit failed > 0 }'
}
