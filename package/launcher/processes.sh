# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Waits for child processes, limits their time and terminates them. Sourced after jvm.sh.

# Makes SIGINT and SIGTERM terminate the script and its descendants. Bash defers a trap while a foreground command
# runs, so long commands are run through `await`.
end_all_on_signal() {
  trap 'end_tree $$; exit 130' INT
  trap 'end_tree $$; exit 143' TERM
}

await() {
  "$@" &
  wait $!
}

# Terminates all descendants of process $1.
end_tree() {
  local child
  for child in $(children_of "$1"); do
    end_tree "$child"
    kill "$child" 2>/dev/null || true
  done
}

# Prints the ids of the children of process $1. Linux containers often lack ps, and other systems lack /proc.
children_of() {
  if is_linux && [ -e /proc/$$/task/$$/children ]; then
    cat /proc/"$1"/task/*/children 2>/dev/null
  else
    ps -A -o pid= -o ppid= | awk -v parent="$1" '$2 == parent { print $1 }'
  fi
}

# Prints the command lines of the processes that the given options of ps select, whatever the terminal and locale.
command_lines() (export COLUMNS=100000 LC_ALL=C && exec ps "$@" -o args= 2>/dev/null)

# end_after SECONDS PID: terminates the process if it still runs after that time. Returns at once.
end_after() {
  local left
  # The timer is detached and closes the launcher's descriptors, so that it delays neither a wait, a pipe nor a lock.
  (
    exec >/dev/null 2>&1 5>&- 8>&- 9>&-
    {
      for ((left = $1; left > 0; left--)); do sleep 1 && kill -0 "$2" || exit; done
      kill "$2"
    } &
  )
}

# within SECONDS COMMAND...: runs the command, and terminates it after that time.
within() {
  "${@:2}" &
  end_after "$1" $!
  wait $!
}
