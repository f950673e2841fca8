# shellcheck shell=bash
# What .ci/release and .ci/soak share: their one build, and the randomized checks, which they run at different lengths.
source .ci/stages.sh

# The tests whose inputs depend on the base seed, except those with a stage of their own. TestSelectionTest checks the list.
seeded='*Properties,!ApiSimulationProperties,!RadiusSimulationProperties,!ListingSimulationProperties,!MigrationProperties,!io.nexus.cluster.ratislab.*Properties'
seeded+=',BranchesTest,ClockGuardTest,CodecInteroperabilityTest,FoundingTest,FreshnessTest,HeapIndexTest,InMemoryInstallTest'
seeded+=',LeaseClockTest,NonInterferenceIntegrationTest,OverdueOrphanTest,PacketSignerTest,PoolUpdateTest,RadiusMessageTest'
seeded+=',RocksCrashTest,RocksInstallTest,RocksRecordStoreTest'

# Builds everything that a stage runs. No stage may write a jar, because another stage may be using it.
build() {
  mvn -B -ntp -DskipTests package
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

fresh_seed() {
  echo $((RANDOM << 15 | RANDOM))
}

# Gives the stage's tests a fresh base seed, or BASE_SEED. Usage: draw_seed COMMAND_THAT_REPEATS_THE_STAGE
draw_seed() {
  local seed=${BASE_SEED:-$(fresh_seed)}
  echo "To repeat these seeds: BASE_SEED=$seed $1"
  test_options+=(-Dnexus.baseSeed="$seed")
}

seeded_tests() {
  unit_tests -Dtest="$seeded" "$@"
}

# These runs are long enough to repay the C2 compiler. Usage: simulation CLASSES SEEDS
simulation() {
  unit_tests -Dtest="$1" -Dnexus.seeds="$2" -Dtest.outputToFile=false -Dtest.jvm='-XX:TieredStopAtLevel=4 -Xmn256m'
}

nemesis() {
  system_tests -Dit.test=NemesisSystemTest -Dgroups=release "$@"
}

# The nemesis ends after its planned faults. Its load leaves a restarted node the CPU time to catch up.
planned_faults() {
  nemesis -Dnexus.nemesis.minutes=0 -Dnexus.nemesis.pace=60 -Dnexus.nemesis.segments=3 "$@"
}
