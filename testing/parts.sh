# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Divides a run of ./trijet test into parts of similar length. Sourced.
#
# Every part is offered the same work in the same order, so all compute the same division without talking to each other.

part=1 parts=1 minutes_of_part=()
declare -A part_of=()

# choose_part I/N: fails unless 1 <= I <= N.
choose_part() {
  [[ $1 =~ ^([1-9][0-9]{0,2})/([1-9][0-9]{0,2})$ ]] || return 1
  part=${BASH_REMATCH[1]} parts=${BASH_REMATCH[2]}
  [ "$part" -le "$parts" ]
}

# in_part WORK MINUTES: whether this part does that work. New work goes to the part that has the least so far, and work
# with the same name stays together.
in_part() {
  local each least=1
  for ((each = 2; each <= parts; each++)); do
    [ "${minutes_of_part[each]:-0}" -ge "${minutes_of_part[least]:-0}" ] || least=$each
  done
  each=${part_of[$1]:=$least}
  minutes_of_part[each]=$((${minutes_of_part[each]:-0} + $2))
  [ "$each" = "$part" ]
}

# in_turn I: whether this part does the Ith of many similar jobs, counted from 0. For work that parts begin at different times.
in_turn() { [ $(($1 % parts + 1)) = "$part" ]; }
