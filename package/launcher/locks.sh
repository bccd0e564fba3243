# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Coordinates the launches of one checkout. Sourced after processes.sh.
#
# A script holds at most one exclusive lock, which ends with its process. On Linux this is flock on descriptor 8.
# Without flock, each contender for lock FILE writes its command line to FILE.<pid>, a claim, and holds the lock once
# it sees no other valid claim. A claim is valid while its process id has that command line.

has_flock() { is_linux && command -v flock >/dev/null; }

# Takes lock $1 if it is free. After a failure, the caller must call await_lock or exit.
try_lock() {
  if has_flock; then
    exec 8>"$1" || exit
    flock -n 8
  else
    claim "$1" $$
    [ -z "$(lowest_rival "$1")" ]
  fi
}

await_lock() {
  local rival
  if has_flock; then
    await flock 8
    return
  fi
  until try_lock "$1"; do
    # Only the lowest process id keeps its claim while it waits, so contenders cannot block each other forever.
    while rival=$(lowest_rival "$1") && [ -n "$rival" ]; do
      [ $$ -lt "$rival" ] || rm -f "$1.$$"
      await sleep 1
    done
  done
}

# Makes the calling subshell hold lock $1 too, so that it keeps the lock if its script is killed. Bash 3.2 has no
# variable for a subshell's process id.
inherit_lock() { has_flock || claim "$1" "$(exec sh -c 'echo $PPID')"; }

unlock() { if has_flock; then exec 8>&-; else rm -f "$1.$$"; fi; }

# claim LOCK PID: claims the lock for that process.
claim() {
  command_lines -p "$2" >"$1-new.$2" && mv -f "$1-new.$2" "$1.$2" && return
  say "cannot lock $1: that needs write access to its directory, and flock or ps."
  exit 78
}

# Prints the lowest id of the other processes that claim lock $1, if any. Deletes the claims that are no longer valid.
lowest_rival() {
  local file pid claimed lowest=
  for file in "$1".*; do
    pid=${file##*.}
    [ "$pid" != $$ ] && claimed=$(cat "$file" 2>/dev/null) || continue
    if [ "$claimed" != "$(command_lines -p "$pid")" ]; then
      rm -f "$file"
    elif [ -z "$lowest" ] || [ "$pid" -lt "$lowest" ]; then
      lowest=$pid
    fi
  done
  printf '%s' "$lowest"
}

# Marks build $1 as in use. The shared lock survives exec, and lasts while the program runs.
mark_in_use() {
  has_flock || return 0
  exec 9<"$1/complete"
  flock -s 9
}

# Succeeds if a program may be running from build $1: it is marked, or a command line names it, as that of each JVM does.
is_in_use() {
  local running
  running=$(command_lines -A) || has_flock || return 0
  [[ $running != *"/.trijet/${1##*/}"* ]] || return 0
  has_flock && ! (exec 7<"$1/complete" && flock -n -x 7)
}
