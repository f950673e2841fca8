# shellcheck shell=bash
# The functions of ManualSystemTest's scenarios. A scenario starts in a temporary directory, with its own network, PID and mount
# namespaces. ROOT is the checkout, and BLOCKS has a file for each named block of the page.
set -eE
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
BLOCKS=$PWD/blocks
export PATH=$ROOT/scripts:$PATH NEXUS_COMPILER=quick TZ=UTC XDG_STATE_HOME=$PWD/state
ip link set lo up
# Netty warns in each command unless some interface has both a MAC address and an IP address.
ip link add eth0 type veth peer name eth1
ip address add 203.0.113.254/32 dev eth0

# Runs the named blocks in this shell. Usage: follow BLOCK...
follow() {
  local block
  for block; do
    # shellcheck disable=SC1090 # the test writes the file
    source "$BLOCKS/$block"
  done
}

# Repeats a command until it succeeds, for up to a minute. Usage: eventually COMMAND...
eventually() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.5
  done
}

# Starts one node with TLS, as the install guide does, and selects the admin profile. Usage: start_node [OPTION of init...]
start_node() {
  nexus init --dir prod --node n1=127.0.0.1 "$@"
  NEXUS_DATA_DIR=$PWD/data nexus serve --config prod/n1/config.yaml >n1.log 2>&1 &
  export NEXUS_PROFILE=$PWD/prod/admin/profile.yaml
  nexus status --wait 60
}

# Sets INSTALL to a directory that has the build's libraries, protocol files and manual at the same paths as a package.
link_installation() {
  export INSTALL=$PWD/installation
  mkdir "$INSTALL"
  ln -s "$ROOT/nexus-cli/target/nexus/lib" "$ROOT/docs" "$INSTALL"
  ln -s "$ROOT/nexus-api/src/main/protobuf" "$INSTALL/proto"
}

# Writes table.txt, and makes the program `ssh BNG accel-cmd show sessions` print it. Usage: list_sessions [USER ADDRESS]...
list_sessions() {
  printf ' username | ip\n----------+----\n' >table.txt
  printf ' %s | %s\n' "$@" >>table.txt
  mkdir -p bng
  printf '#!/bin/sh\nshift\nexec sh -c "$*"\n' >bng/ssh
  printf '#!/bin/sh\ncat "%s/table.txt"\n' "$PWD" >bng/accel-cmd
  chmod +x bng/*
  PATH=$PWD/bng:$PATH
}
