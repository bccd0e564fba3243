# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Finds a JDK and builds a checkout, without linters and without tests. Sourced after jvm.sh, with `root` set.
#
# A build is stored in .trijet/<stamp>/: jars, class paths and argument files. Its jars never change, so the next
# build does not disturb a running cluster; unused builds are deleted. The files that contain the build's path are
# rewritten if the checkout has moved.

# shellcheck source=package/launcher/processes.sh
. "$root/package/launcher/processes.sh"
# shellcheck source=package/launcher/locks.sh
. "$root/package/launcher/locks.sh"

readonly builds=$root/.trijet
[[ $(<"$root/pom.xml") =~ \<revision\>([^<]+) ]]
readonly version=${BASH_REMATCH[1]}
readonly needed=25
# The programs in every build, because they start each other. The simulator and the fuzzer are added on demand.
readonly usual_programs=(server tools harness lab)

# Options for a fast JVM start: C1 only, and no bytecode verification, since we built or pinned all classes.
readonly short_lived='-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote'

# Succeeds if directory $1 holds a complete JDK that is recent enough.
is_jdk() {
  local line
  [ -n "$1" ] && [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
  while IFS= read -r line; do
    if [[ $line =~ ^JAVA_VERSION=\"([0-9]+) ]]; then
      [ "${BASH_REMATCH[1]}" -ge "$needed" ]
      return
    fi
  done <"$1/release"
  return 1
}

# Sets jdk to the first JDK that is new enough. It runs no java, because on macOS /usr/bin/java is a stub that may
# open a dialog.
find_jdk() {
  local place java link house=${HOME:-/nonexistent} # A service has no HOME.
  for place in "${TRIJET_JDK:-}" "${JAVA_HOME:-}" "${JDK_HOME:-}" /usr/lib/jvm/* /opt/*jdk* /opt/java/* \
    "$house"/.jdks/* "$house"/.sdkman/candidates/java/* "$house"/Library/Java/JavaVirtualMachines/* \
    /Library/Java/JavaVirtualMachines/* {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk; do
    for jdk in "$place" "$place/Contents/Home"; do ! is_jdk "$jdk" || return 0; done
  done
  if java=$(command -v java); then
    while [ -L "$java" ] && link=$(readlink "$java"); do
      if [[ $link = /* ]]; then java=$link; else java=${java%/*}/$link; fi
    done
    jdk=$(CDPATH='' cd -P "${java%/*}/.." && pwd)
    ! is_jdk "$jdk" || return 0
  fi
  say "no JDK $needed or newer found: install one (for example Temurin from https://adoptium.net) or point JAVA_HOME at it."
  exit 78
}

# Prints a line for each build input, which changes when the file does. GNU find prints modification times and sizes;
# POSIX tools have no exact times, so they read the contents, which is slower.
list_sources() (
  cd "$root" || exit
  set -- pom.xml package/jvm.sh package/launcher ./*/*/pom.xml ./*/*/src/main -type f ! -name .DS_Store
  { is_linux && find "$@" -printf '%p %T@ %s\n' 2>/dev/null; } || find "$@" -exec cksum {} +
)

# Sets home to the directory for a build of the current sources. It does not depend on the JDK.
locate_build() {
  local stamp
  if ! stamp=$(list_sources | LC_ALL=C sort | cksum); then
    say "the sources in $root cannot be read."
    exit 78
  fi
  home=$builds/${stamp//[[:space:]]/-}
}

lock_builds() {
  mkdir -p "$builds"
  if ! try_lock "$builds/lock"; then
    say "another start is building, waiting for it ..."
    await_lock "$builds/lock"
  fi
}

unlock_builds() { unlock "$builds/lock"; }

has() { [ -e "$home/complete" ] && [ -e "$home/$1.args" ]; }

# Sets home to a complete build of the current sources that includes program $1, building it if necessary.
ensure_built() {
  local place= modules programs=("${usual_programs[@]}")
  [[ " ${programs[*]} " = *" $1 "* ]] || programs+=("$1")
  locate_build
  if ! has "$1"; then
    lock_builds
    if ! has "$1"; then
      printf -v modules ',:%s' "${programs[@]}"
      maven -pl "${modules#,}" -am -Dmaven.test.skip=true package
      assemble "${programs[@]}"
    fi
    unlock_builds
  fi
  mark_in_use "$home"
  IFS= read -r place <"$home/place" || true
  [ "$place" = "$home" ] || write_arguments
}

# Runs Maven with the given arguments and shows its progress. The caller must hold the build lock.
maven() {
  local log=$builds/build.log began=$SECONDS
  say "building ..."
  if ! await logged_maven "$log" "$@"; then
    say "the build failed; what $log says about it:"
    # What follows "Help 1" is advice on calling Maven.
    awk '/^\[ERROR]/ { print; if (++lines == 40 || /\[Help 1]/) exit } END { exit !lines }' "$log" >&2 || tail -n 40 "$log" >&2
    exit 70
  fi
  say "built in $((SECONDS - began)) s"
}

logged_maven() {
  inherit_lock "$builds/lock"
  (cd "$root" && JAVA_HOME=$jdk package/launcher/maven -B -T 2 -Dstyle.color=never "${@:2}") 2>&1 | tee "$1" | show_progress
}

# Prints progress from Maven's output: one updating line on a terminal, otherwise a line per module.
show_progress() {
  local line step= downloads=0 began=$SECONDS
  local building='^\[INFO] Building ([^ ]+) .*\[([0-9]+)/([0-9]+)]'
  while IFS= read -r line; do
    if [[ $line =~ $building ]]; then
      step="module ${BASH_REMATCH[2]} of ${BASH_REMATCH[3]}, ${BASH_REMATCH[1]}"
    elif [[ $line = *'Downloaded from '* ]]; then
      downloads=$((downloads + 1))
      [ -t 2 ] || [ $((downloads % 100)) = 0 ] || continue
    else
      continue
    fi
    line="  $((SECONDS - began)) s: ${step:-plugins}"
    [ $downloads = 0 ] || line="$line; $downloads files downloaded"
    if [ -t 2 ]; then printf '\r\e[K%s' "$line" >&2; else printf '%s\n' "$line" >&2; fi
  done
  [ ! -t 2 ] || printf '\r\e[K' >&2
}

discard_unused_builds() {
  local old
  for old in "$builds"/*/; do
    [ -d "$old" ] && [ "$old" != "$builds/fuzz-corpus/" ] || continue
    if [ -e "$old/complete" ] && is_in_use "${old%/}"; then continue; fi
    rm -rf "$old"
  done
}

# Prints the directory of module $1.
place_of() {
  local poms=("$root"/*/"$1"/pom.xml)
  printf '%s' "${poms[0]%/pom.xml}"
}

# Copies the given programs' jars into the build, and records each program's list of jars.
assemble() {
  local program target jar jars new
  [ -e "$home/complete" ] || discard_unused_builds
  rm -rf "$home/part"
  mkdir -p "$home/lib" "$home/part"
  for program in "$@"; do
    ! has "$program" || continue
    target=$(place_of "$program")/target
    IFS=: read -r -a jars <<<"$target/$program-$version.jar:$(<"$target/class-path")"
    new=()
    for jar in "${jars[@]}"; do [ -e "$home/lib/${jar##*/}" ] || new+=("$jar"); done
    # Copy, then rename, so that an interruption leaves no partial jar.
    [ ${#new[@]} = 0 ] || { cp -pf "${new[@]}" "$home/part/" && mv "$home/part/"* "$home/lib/"; }
    printf '%s\n' "${jars[@]##*/}" | replace "$program.jars"
  done
  write_arguments
  touch "$home/complete"
}

# Writes the files that depend on the build's location: each program's class path and java argument file.
write_arguments() {
  local list program jar path options quick=
  if [ ! -w "$home" ]; then
    say "this checkout was moved since it was built, and you may not write to $home: let its owner run ./trijet build."
    exit 78
  fi
  # Without AOT caches, C2 doubles the start-up time, so the lab and its nodes disable it until they exist.
  [ -e "$home/server.aot" ] || quick=$short_lived
  for list in "$home"/*.jars; do
    program=${list##*/} path=
    program=${program%.jars}
    while IFS= read -r jar; do path=$path:$home/lib/$jar; done <"$list"
    printf '%s\n' "${path#:}" | replace "$program.classpath"
    case $program in
      server) options=(-Xms32m -Xmx256m -XX:MaxDirectMemorySize=512m) ;;
      lab) options=(-Xmx1g $quick "\"-Dtrijet.node.arguments=$home/lab-node.args\"" "\"-Dtrijet.harness.arguments=$home/harness.args\"") ;;
      harness) options=("\"-Dtrijet.node.arguments=$home/server.args\"" "\"-Dtrijet.checkout=$root\"") ;;
      fuzz) options=(-XX:TieredStopAtLevel=1) ;;
      simulation)
        # Simulations spread their time over thousands of methods; less inlining halves the compilation time.
        options=(-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:NewSize=128m)
        ! is_linux || options+=(-XX:+UseTransparentHugePages -Xlog:pagesize=off:stderr)
        options+=(-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dslf4j.internal.verbosity=ERROR)
        ;;
      *) options=() ;;
    esac
    # Naming a missing cache would disable the JDK's default one. An incompatible cache (another JDK or collector)
    # is silently ignored.
    [ ! -e "$home/$program.aot" ] || options+=("\"-XX:AOTCache=$home/$program.aot\"")
    { jvm_options; printf '%s\n' ${options[@]+"${options[@]}"} -cp "\"${path#:}\""; } | replace "$program.args"
  done
  { cat "$home/server.args" && echo "$quick"; } | replace lab-node.args
  printf '%s\n' "$home" | replace place
}

# Atomically replaces file $1 of the build with standard input.
replace() { cat >"$home/$1.$$" && mv "$home/$1.$$" "$home/$1"; }

# Succeeds if the build was trained with this JDK; a JDK update invalidates the AOT caches.
is_trained() { [ "$(<"$jdk/release")" = "$(cat "$home/trained" 2>/dev/null)" ]; }

# Creates the build's AOT caches, unless they exist or another process is creating them.
train() {
  ! is_trained && [ -w "$home" ] || return 0
  await "$root/package/launcher/train" "$jdk" "$home" || true
  write_arguments
}
