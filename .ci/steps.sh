#!/usr/bin/env bash
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Functions with which .ci/run runs its steps and reports their results.

logs=bin/ci
declare -A running

# begin_run removes the logs of the previous run.
begin_run() {
  rm -rf $logs
  mkdir -p $logs
  touch $logs/failures $logs/summary
  trap stop_background EXIT
}

# step runs a command, and adds its result, duration and CPU time to the summary. A failure does not stop the later steps.
step() {
  local started=$SECONDS result=ok output
  output=$(mktemp $logs/step.XXXXXX)
  printf '\n=== %s (at %d s)\n' "$*" "$SECONDS"
  # A pipeline would also wait for any server that a failed test leaves running.
  count_cpu "$output.cpu" "$@" > >(tee "$output") || result=FAILED
  [[ $result == ok ]] || echo "$output $*" >>$logs/failures
  printf '=== %s: %s, in %d s and %d s of CPU time, from %d s\n' \
    "$result" "$*" "$((SECONDS - started))" "$(<"$output.cpu")" "$started" | tee -a $logs/summary
}

# count_cpu FILE COMMAND... writes the command's CPU seconds to the file. The subshell keeps background steps out of them.
count_cpu() (
  TIMEFORMAT='%0U + %0S'
  status=0
  { time "${@:2}" 2>&1; } 2>"$1" || status=$?
  # If the command was killed, the shell's message comes first.
  seconds=$(($(tail -n 1 "$1")))
  echo "$seconds" >"$1"
  exit "$status"
)

failure_count() { grep -c '^=== FAILED' $logs/summary || true; }

# start runs the named function in the background, in its own process group so that an interrupted run can end it.
start() {
  set -m
  "$1" >"$logs/$1.log" 2>&1 </dev/null &
  set +m
  running[$1]=$!
}

# finish waits for a function that start began, and prints its output.
finish() {
  printf '\n=== waiting for %s, whose output is in %s (at %d s)\n' "$1" "$logs/$1.log" "$SECONDS"
  wait "${running[$1]}" || echo "=== FAILED: $1 was interrupted" >>$logs/summary
  unset "running[$1]"
  cat "$logs/$1.log"
}

stop_background() {
  local group
  for group in "${running[@]}"; do
    kill -- "-$group" 2>/dev/null || true
  done
}

# print_summary first repeats the end of each failed step's output, because the full log is too long for many viewers.
print_summary() {
  local output command cpu
  while read -r output command; do
    printf '\n=== The last lines of %s\n' "$command"
    tail -n 60 "$output" | cut -c -400
  done <$logs/failures
  cpu=$(awk '{ sum += $1 } END { print sum }' $logs/step.*.cpu)
  printf '\n=== Summary, after %d s and %d s of CPU time\n' "$SECONDS" "$cpu"
  cat $logs/summary
}
