# shellcheck shell=bash
# Sets the wall clock of the programs that start from now on. A running node ignores a step, so stop it first. Usage: set_clock TIME
set_clock() {
  local nanos=$((($(date -d "$1" +%s) - EPOCHSECONDS) * 1000000000))
  [ -e labtime.so ] || gcc -shared -fPIC -o labtime.so "$ROOT/nexus-cli/src/test/resources/io/nexus/cli/system/lab/labtime.c" -ldl
  LD_PRELOAD='' perl -e 'print pack("qq", $ARGV[0], 0)' -- "$nanos" >clock-offset
  export LAB_TIME=$PWD/clock-offset LD_PRELOAD=$PWD/labtime.so
}
