# shellcheck shell=bash
# The three nodes share this machine, so each gets its own listen address and data directory. The scenario installs no package.
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/hosts.sh"

# Copies a directory into a local one that is named after the host. Usage: scp -r DIRECTORY HOST:
scp() {
  mkdir "${3%:}"
  cp -r "$2" "${3%:}"
}

all_nodes_are_active() {
  [ "$(nexus status --profile prod/admin | grep -cE '^n[1-3] +UP +ACTIVE')" = 3 ]
}

follow init
for n in 1 2 3; do
  NEXUS_NODES_PER_MACHINE=3 NEXUS_DATA_DIR=$PWD/data-$n NEXUS_GRPC_ADDR=127.0.0.$n:9000 NEXUS_HTTP_ADDR=127.0.0.$n:9001 \
    NEXUS_PEER_ADDR=127.0.0.$n:9002 NEXUS_RAFT_ADDR=127.0.0.$n:9003 \
    nexus serve --config "n$n.example.net/n$n/config.yaml" >"n$n.log" 2>&1 &
done
for n in 1 2 3; do
  nexus status --profile prod/admin --server "n$n.example.net:9000" --wait 90
done
eventually all_nodes_are_active

cp "$ROOT/conf/pools.yaml" .
follow status apply create-key client-profile allocate refused clean-up
