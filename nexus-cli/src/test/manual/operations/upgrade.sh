# shellcheck shell=bash
# This build starts on a data directory that version 0.5.0 wrote.
unzip -q "$ROOT/nexus-cli/src/test/fixtures/492ed1c7/data.zip" -d data
NEXUS_PEER_ID=n1 NEXUS_DATA_DIR=$PWD/data NEXUS_GRPC_ADDR=127.0.0.1:30200 NEXUS_HTTP_ADDR=127.0.0.1:30201 \
  NEXUS_PEER_ADDR=127.0.0.1:30202 NEXUS_RAFT_ADDR=127.0.0.1:30203 nexus serve >n1.log 2>&1 &
export NEXUS_SERVER=127.0.0.1:30200
nexus status --wait 60
follow status finalize check
