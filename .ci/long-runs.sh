# shellcheck shell=bash
# What .ci/release and .ci/soak share: their one build, and the randomized checks, which they run at different lengths.
source .ci/stages.sh

# The tests whose inputs depend on the base seed, except those with a stage of their own. TestSelectionTest checks the list.
seeded='*Properties,!ApiSimulationProperties,!RadiusSimulationProperties,!MigrationProperties,!io.nexus.api.ratislab.*Properties'
seeded+=',BranchesTest,ClockGuardTest,CodecInteroperabilityTest,FoundingTest,FreshnessTest,HeapIndexTest,InMemoryInstallTest'
seeded+=',LeaseClockTest,NonInterferenceIntegrationTest,OverdueOrphanTest,PacketSignerTest,PoolUpdateTest,RadiusMessageTest'
seeded+=',RocksCrashTest,RocksInstallTest,RocksRecordStoreTest'

# Builds everything that a stage runs. No stage may write a jar, because another stage may be using it.
build() {
  mvn -B -ntp -DskipTests package
  mvn -B -ntp -Pjmh,fuzz "${no_compilation[@]}" dependency:build-classpath -Dmdep.outputFile=target/jmh.classpath
  archive scripts/nexus
}

# Exits unless each argument is a stage. Usage: require_stages 'STAGE...' ARGUMENT...
require_stages() {
  local known=$1 name
  for name in "${@:2}"; do
    if [[ $name == *' '* || " $known " != *" $name "* ]]; then
      echo "$(basename "$0"): there is no stage '$name'. The stages are: $known" >&2
      exit 2
    fi
  done
}

# Gives the stage's tests a fresh base seed, or BASE_SEED. Usage: draw_seed COMMAND_THAT_REPEATS_THE_STAGE
draw_seed() {
  local seed=${BASE_SEED:-$((RANDOM << 15 | RANDOM))}
  echo "To repeat these seeds: BASE_SEED=$seed $1"
  test_options+=(-Dnexus.baseSeed="$seed")
}

seeded_tests() {
  unit_tests -Dtest="$seeded" "$@"
}

nemesis() {
  system_tests -Dit.test=NemesisSystemTest -Dgroups=release "$@"
}

# FaultCoverageTest checks that the pattern selects each fault that three nodes cannot have.
nemesis_on_five_nodes() {
  nemesis -Dnexus.nemesis.nodes=5 -Dnexus.nemesis.segments=4 -Dnexus.nemesis.only='partition|kill -9$|pause' "$@"
}

# Prints the class path of the microbenchmarks and the fuzz targets.
jmh_classpath() {
  local target=$PWD/nexus-cli/target
  echo "$target/jmh-classes:$target/classes:$(<"$target/jmh.classpath")"
}

# Usage: fuzz SECONDS_PER_TARGET
fuzz() {
  nexus-cli/src/fuzz/run "$(jmh_classpath)" "$1" Fuzzer
}
