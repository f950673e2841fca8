# shellcheck shell=bash
# The functions that the scripts in this directory share. A stage is a named command with its own log. A failed stage
# does not end the run: `summarize` lists all failures. The caller's working directory is the root of the clone.

logs=$PWD/.nexus/ci/$(basename "$0")
mkdir -p "$logs"
started_stages=()
source scripts/pin-java.sh
PATH=$PATH:$PWD/.nexus/tools/bin
# On two cores, the C2 compiler costs Maven more time than it gains.
export MAVEN_OPTS="${MAVEN_OPTS:--XX:TieredStopAtLevel=1 -XX:+UseParallelGC -Xms1g}"
test_options=(-ntp -Dmaven.test.failure.ignore=true -Dsurefire.failIfNoSpecifiedTests=false
  -Dnexus.radius.required=true -Dnexus.kea.required=true -Dnexus.tools.required=true)

# Starts a stage in the background. Usage: start NAME COMMAND...
start() {
  started_stages+=("$1")
  run_stage "$@" &
}

# Runs a stage and waits for it. Usage: stage NAME COMMAND...
stage() {
  started_stages+=("$1")
  run_stage "$@"
}

run_stage() {
  local - name=$1 status
  shift
  current_stage=$name
  results=$logs/$name.results
  rm -f "$logs/$name".*
  touch "$results"
  echo "ci: $name starts at $SECONDS s; its log is $logs/$name.log"
  TIMEFORMAT='%0R %0U %0S'
  set +e
  { time { (set -e; "$@") >"$logs/$name.log" 2>&1; }; } 2>"$logs/$name.time"
  status=$?
  grep -aE 'Tests run:.*Skipped: [0-9]+$' "$logs/$name.log"
  if [ "$status" -eq 0 ] && [ -z "$(problems "$name")" ]; then
    touch "$logs/$name.passed"
  else
    grep -a -m 20 -A 20 -E '<<< (FAILURE|ERROR)' "$logs/$name.log" | cut -c 1-400
    tail -n 60 "$logs/$name.log" | cut -c 1-400
    cp "$logs/$name.log" "$logs/failed-$name-$(date +%s).log"
    echo "ci: $name failed"
  fi
}

passed() {
  [ -e "$logs/$1.passed" ]
}

# Prints a stage's failed and skipped tests, which TestResultLog has recorded, and its crashed forks.
# Only two tests of Ratis itself may skip: an election can spoil what they observe.
problems() {
  grep -vE '^(STARTED |TIME |SKIPPED io\.nexus\.api\.ratislab\.(AppenderRestart|ApplyFailure)Test )' "$logs/$1.results" || true
  awk '$1 == "STARTED" { running[$2] } $1 == "TIME" { delete running[$4] }
    END { for (name in running) print "CRASHED " name }' "$logs/$1.results"
  grep -a -m 1 -E 'forked VM terminated|error in the forked process' "$logs/$1.log" || true
}

# Runs a Maven command so that a failed test stops no later module. It fails if no test ran.
# Surefire deletes its tempDir at the end, so concurrent stages cannot share one.
# Usage: tests mvn ARGUMENT...
tests() {
  local before
  before=$(wc -l <"$results")
  "$@" "${test_options[@]}" -Dnexus.results="$results" -DtempDir="surefire-$current_stage"
  [ "$(wc -l <"$results")" -gt "$before" ] || { echo "ci: no test ran" && false; }
}

# These two reuse the last build and leave its jars alone. Maven 3.8 finds the other modules' classes only after the phase
# test-compile, which is told to compile only changed sources.
no_compilation=(test-compile -Dmaven.main.skip -Dprotobuf.skip -Dmaven.compiler.useIncrementalCompilation=false)

unit_tests() {
  tests mvn -B "${no_compilation[@]}" surefire:test "$@"
}

system_tests() {
  # Failsafe adds to the counts in its summary file, so each stage has its own.
  tests mvn -B -Psystem "${no_compilation[@]}" failsafe:integration-test failsafe:verify -Dfailsafe.failIfNoSpecifiedTests=false \
    -Dsystem.summary="$logs/$current_stage.xml" "$@"
}

install_tools() {
  .ci/install-packages shellcheck iproute2 e2fsprogs gcc libc6-dev freeradius freeradius-rest freeradius-utils \
    kea-dhcp4-server kea-dhcp6-server chromium procps man-db unzip curl openssl eapoltest radsecproxy ocserv openconnect \
    bird2 user-mode-linux ppp pppoe busybox-static keepalived
}

# Writes the class data archive of a launcher, which makes each start of a node or command cheaper.
archive() {
  JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 "$1" archive
}

newest_release() {
  awk '!/^#/ { commit = $1 } END { print commit }' .mvn/releases.txt
}

# Builds all releases, or only the given one. Usage: build_releases [NEWEST_COMMIT]
# shellcheck disable=SC2120 # only .ci/run passes the argument
build_releases() {
  local newest
  newest=$(scripts/build-release "$@")
  compgen -G "$newest/lib/classes-*.jsa" || archive "$newest/bin/nexus"
}

# Prints the times and every failure. It fails if a stage has failed, which ends the calling script.
summarize() {
  wait
  local name wall user system failed=()
  printf '\n%7s %7s  %s\n' 'wall s' 'CPU s' "slowest classes; $logs/*.results has all"
  for name in "${started_stages[@]}"; do cat "$logs/$name.results"; done | sort -k 2,2nr |
    awk '$1 == "TIME" && ++count <= 40 { printf "%7d %7d  %s\n", $2, $3, $4 }'
  printf '\n%7s %7s  %s\n' 'wall s' 'CPU s' stage
  for name in "${started_stages[@]}"; do
    read -r wall user system < <(tail -n 1 "$logs/$name.time")
    printf '%7d %7d  %s\n' "$wall" $((user + system)) "$name"
    passed "$name" || failed+=("$name")
  done
  # With fresh seeds, a simulation reports its failures of recovery and quality as rates, and its stage still passes.
  for name in "${started_stages[@]}"; do grep -aE '^(Rate|Failing seed): ' "$logs/$name.log" || true; done
  for name in "${failed[@]}"; do
    echo "ci: FAILED $name; see $logs/$name.log"
    grep -a -m 1 '^To repeat' "$logs/$name.log" || true
    problems "$name"
  done
  echo "ci: ${#failed[@]} of ${#started_stages[@]} stages failed in $SECONDS s"
  [ "${#failed[@]}" -eq 0 ]
}
