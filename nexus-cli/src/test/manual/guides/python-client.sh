# shellcheck shell=bash
# Only the last of the client's three nodes runs, so the client must fail over.
# The stage tours of .ci/release installs grpcio-tools and googleapis-common-protos.
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/hosts.sh"
export PATH=$ROOT/.nexus/tools/bin:$PATH PROTO=$ROOT/nexus-api/src/main/protobuf
python -c 'import google.rpc, grpc_tools'
cp "$BLOCKS/keep_address.py" .
start_node --san n1.example.net
node=$!
follow prepare
nexus backup backup

# Short leases show the renewals, and the two ways in which the client must end a session by itself.
nexus pool create short --cidr 203.0.113.0/24 --ttl 10
for subscriber in released cut-off; do
  python -u keep_address.py bng-1 short "$subscriber" >"$subscriber.log" 2>&1 &
done
follow start
eventually grep 'session up' released.log
nexus release released --pool short
eventually grep 'session down: the address is lost' released.log
eventually grep renewed cut-off.log
eventually grep 'session up' jane.log
follow check

kill -KILL "$node"
wait "$node" || true
NEXUS_DATA_DIR=$PWD/restored nexus serve --config prod/n1/config.yaml >restored.log 2>&1 &
nexus status --wait 60
nexus restore backup
eventually grep 'session down: the lease has expired' cut-off.log
eventually grep reclaimed jane.log
follow stop
