# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Runs JVMs under JaCoCo, and evaluates what they record. Sourced after jobs.sh, and used once everything is built.

# agent_options SOURCE: prints the JVM options that record what a process runs, for an argument file.
agent_options() {
  local jacoco module includes='' data=$logs/coverage-data/$1
  jacoco=$(tr : '\n' <testing/coverage/target/test-class-path | grep 'org\.jacoco\.agent')
  for module in core/* node/* cli/*; do includes=$includes:io.trijet.${module#*/}.*; done
  jacoco="-javaagent:$jacoco=includes=${includes#:},excludes=*Test"
  mkdir -p "$data"
  if [ "$1" = nodes ]; then
    printf '"%s"\n' "$jacoco,output=none" "-javaagent:$root/testing/coverage/target/coverage-$version.jar=$data"
  else
    printf '"%s"\n' "$jacoco,destfile=$data/all.exec"
  fi
}

# Writes $logs/SOURCE.args for each source of coverage. Only those of the sources "$@" are not empty.
record_coverage_of() {
  local source
  for source in seeds tests nodes; do
    if [[ " $* " = *" $source "* ]]; then agent_options "$source"; fi >"$logs/$source.args"
  done
  tested_build=$home
  [ ! -s "$logs/nodes.args" ] || instrument_build
}

# Sets tested_build to a copy of the build's argument files that start programs with the agents, and without caches.
instrument_build() {
  local file text
  tested_build=$logs/build
  mkdir -p "$tested_build"
  for file in "$home"/*.args; do
    text=$(grep -v AOTCache "$file")
    printf '%s\n' "${text//".arguments=$home/"/".arguments=$tested_build/"}" | cat - "$logs/nodes.args" >"$tested_build/${file##*/}"
  done
}

# coverage COMMAND [ARGUMENT]: see io.trijet.coverage.Main.
coverage() {
  # shellcheck disable=SC2086 # several options
  "$jdk/bin/java" $short_lived -cp "testing/coverage/target/classes:$(<testing/coverage/target/test-class-path)" \
    io.trijet.coverage.Main "$1" "$logs/coverage-data" "${@:2}"
}

# Prints how the Java files of the working tree differ from commit $1. Untracked files count as new.
changes_since() {
  local file diff=(git diff --no-color --no-ext-diff --unified=0 --dst-prefix=b/)
  "${diff[@]}" --relative "$1" -- '*.java' || return
  while IFS= read -r file; do "${diff[@]}" --no-index /dev/null "$file" || true; done < <(git ls-files --others --exclude-standard '*.java')
}

# report_coverage [COMMIT]
report_coverage() {
  rm -rf target/coverage
  coverage report "$root/target/coverage" || return
  [ -z "${1:-}" ] || { changes_since "$1" >"$logs/changes.diff" && coverage changes "$logs/changes.diff"; }
}
