# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# The stages of ./trijet test and their jobs. Sourced by testing/run.
#
# Work in virtual time shares the processors. Real nodes would miss their time-outs beside other work, so only jobs of
# idle priority go on meanwhile. Classes with the tag `patient` run beside each other, and beside jobs that have no
# short timeouts.

readonly short_stages=(lint virtual clients faults package browser)
readonly long_stages=(long-virtual long-packages long-browser long-clusters)
readonly integration=io.trijet.integration integration_tests=./testing/integration/src/test/java
# It measures its JVM's heap, so it has a job of its own.
readonly aging_soak=io.trijet.server.AgingSoakTest
# The packages of `integration` that start no node.
readonly without_nodes=("$integration.tree" "$integration.launcher")

# The programs that a stage needs, besides those in the tags of long tests.
declare -rA programs_of=([virtual]='npm promtool mkfs.ext4 strace zsh' [clients]=npm [browser]='npm chromium'
  [long-virtual]='promtool mkfs.ext4 strace zsh' [long-clusters]=haproxy
  [long-packages]='bc curl faketime haproxy ip npm promtool' [long-browser]='npm chromium')

stage_lint() {
  in_part lint 4 || return 0
  when_idle lint testing/lint/run "$jdk"
  when_idle format format
}

stage_virtual() {
  in_part virtual 8 || return 0
  [ -z "${reports_coverage:-}" ] || long_seeds
  unit_tests
  share web lab/web/test/run --sources
  share seeds briefly seeds 10
  share tree junit integration "${without_nodes[@]/#/--select-package=}" --exclude-tag long
  share container-files package/test/run
  await_shared
}

# One cluster with patient time-outs. Its clients mostly wait, so several classes run at once.
stage_clients() {
  in_part clients 2 || return 0
  local parallel=--config=junit.jupiter.execution.parallel
  job clients junit integration --select-package "$integration.client" --exclude-tag long "$parallel.enabled=true" \
    "$parallel.mode.classes.default=concurrent" "$parallel.config.strategy=fixed" "$parallel.config.fixed.parallelism=5"
}

stage_faults() {
  in_part faults 2 || return 0
  job chaos briefly chaos --ci
  job clusters junit integration --scan-classpath target/test-classes --exclude-tag long \
    "${without_nodes[@]/#/--exclude-package=}" "--exclude-package=$integration.client"
}

stage_package() {
  in_part package 2 || return 0
  job install briefly env TRIJET_AOT=off ./trijet install --prefix "$logs/prefix"
  job installed briefly package/test/installed "$logs/prefix"
}

stage_browser() { ! in_part browser 1 || job browser briefly lab/web/test/run --short; }

# Includes the short unit tests, because it ends with the check that every method of core/ has run.
stage_long-virtual() {
  in_part virtual 10 || return 0
  local module long=(--scan-classpath target/test-classes --include-tag long --exclude-classname "$aging_soak")
  long_seeds
  unit_tests
  for module in $(tagged long ./*/*/src/test/java | classes | cut -d ' ' -f 1 | uniq); do
    case $(place_of "$module") in
      */integration) ;;
      # Lincheck takes a starved thread for a hung one.
      */dispatch) share "long-$module" optimized junit "$module" "${long[@]}" ;;
      "$root"/core/* | */simulation) when_idle "long-$module" optimized junit "$module" "${long[@]}" ;;
      *) share "long-$module" junit "$module" "${long[@]}" ;;
    esac
  done
  await_shared
  checks_core=1
}

stage_long-packages() {
  in_part long-packages 30 || return 0
  when_idle reproducible package/test/reproducible
  job packages ./trijet package --deb --image --trained
  job size package/test/size "target/trijet-$version"-*.tar.gz
  job tutorial-git package/test/tutorial "file://$root"
  job maven env "JAVA_HOME=$jdk" package/test/maven
  job image package/test/image "target/trijet-$version-image.tar"
  job rehearse package/test/rehearse "target/trijet-$version"-*.tar.gz
  # The others have no short timeouts.
  patient_classes
  job first-message package/test/first-message "target/trijet-$version"-*.tar.gz
  job pages package/test/pages
  job tutorial-package package/test/tutorial "target/trijet-$version"-*.tar.gz
  job testkit-sample package/test/testkit "target/trijet-$version"-*.tar.gz
}

stage_long-browser() {
  in_part long-browser 20 || return 0
  patient_classes
  # On a slow machine the soak test's browser takes both processors, and nodes beside it stall for seconds.
  await_shared
  patiently aging junit server --select-class "$aging_soak"
  job soak briefly env MINUTES=14 lab/web/test/soak/run
  await_shared
  job long-browser briefly lab/web/test/run
}

stage_long-clusters() {
  local file
  patient_classes
  for file in $(tagged long "$integration_tests"); do
    is_patient "$file" || ! in_part "$file" 2 || cluster_test "$file" --include-tag long
  done
  await_shared
  ! in_part long-chaos 2 || job long-chaos briefly chaos --server --scenario rot-new --scenario kill-all
  ! in_part long-day 3 || job long-day briefly chaos --day --length short --seed 1
}

# ---- Jobs

unit_tests() {
  local module short=(--scan-classpath target/test-classes --exclude-tag long)
  # The longest first, so that the processors are done together.
  for module in $(modules broker server simulation tools consensus); do
    case $module in
      integration) ;;
      broker) share "$module" partly_optimized junit "$module" "${short[@]}" ;;
      *) share "$module" junit "$module" "${short[@]}" ;;
    esac
  done
}

long_seeds() { when_idle long-seeds seeds "${TRIJET_SEEDS:-200}"; }

# Starts the patient classes of `long-clusters`, if the run has that stage.
patient_classes() {
  local file turn=0
  [[ " ${stages[*]} " = *' long-clusters '* ]] || return 0
  [ "$tested_build" != "$home" ] || train
  for file in $(tagged long "$integration_tests"); do
    ! is_patient "$file" || ! in_turn $((turn++)) || cluster_test "$file" --include-tag long
  done
}

# cluster_test FILE OPTION...: runs the class in a process of its own, so that nothing of it is left beside the next.
cluster_test() {
  local module class start=(job)
  read -r module class < <(classes <<<"$1")
  if is_patient "$1"; then start=(patiently); else await_shared; fi
  "${start[@]}" "${class##*.}" junit "$module" --select-class "$class" "${@:2}"
}

# junit MODULE OPTION...: runs its tests with JUnit's launcher, in the module's directory.
junit() {
  local source=tests
  [ "$1" != integration ] || source=nodes
  mkdir "$reports" && cd "$(place_of "$1")" || return
  # shellcheck disable=SC2086 # several options
  exec "$jdk/bin/java" -ea -XX:+UseSerialGC -XX:+UseTransparentHugePages ${compiler_options-$short_lived} \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "-Dtrijet.build=$tested_build" "@$logs/$source.args" \
    -cp "target/test-classes:target/classes:$(<target/test-class-path)" org.junit.platform.console.ConsoleLauncher execute \
    --disable-banner --disable-ansi-colors --details=testfeed --fail-if-no-tests --reports-dir "$reports" "${@:2}"
}

seeds() { JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS:-} \"@$logs/seeds.args\"" exec ./trijet sim --seeds "$1"; }

chaos() {
  [ "$tested_build" != "$home" ] || exec ./trijet chaos "$@"
  exec "$jdk/bin/java" "@$tested_build/harness.args" io.trijet.harness.Main chaos "$@"
}

# briefly COMMAND...: for JVMs that end before the optimizing compiler pays off.
briefly() { export JDK_JAVA_OPTIONS=$short_lived && "$@"; }

# optimized junit ...: for tests that compute long enough for that compiler.
optimized() { compiler_options='' "$@"; }

# partly_optimized junit ...: for many short tests of the same code, where it pays off only on the hottest methods.
partly_optimized() {
  compiler_options='-XX:Tier4InvocationThreshold=15000 -XX:Tier4CompileThreshold=40000 -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000' "$@"
}

format() { JAVA_HOME=$jdk "$root/package/launcher/maven" -B -ntp -q -Dstyle.color=never spotless:check; }

# ---- What there is to run

# The modules that have tests, these first.
modules() {
  { printf '%s\n' "$@"
    printf '%s\n' ./*/*/src/test/java | cut -d / -f 3
  } | awk '!seen[$0]++'
}

# Prints module and class for each source file that is named on standard input.
classes() { sed -E 's|^\./[^/]+/([^/]+)/src/test/java/(.*)\.java$|\1 \2|; s|/|.|g' | sort; }

# tagged TAG DIRECTORY...: the files of the test classes that use this tag, in the same order on every machine.
tagged() { grep -rlE --include='*Test.java' "^ *@Tag\(\"$1\"\)" "${@:2}" | LC_ALL=C sort; }

is_patient() { grep -q '^@Tag("patient")' "$1"; }
