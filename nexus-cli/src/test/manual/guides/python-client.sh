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
nexus pool create short --cidr 203.0.113.0/24 --ttl 10

# The example of feature level 3 runs with its own stubs. A subscriber moves from it to the current example, and back.
mkdir level3
git -C "$ROOT" archive 98f18a18:nexus-api/src/main/protobuf | tar -x -C level3
git -C "$ROOT" show 98f18a18:docs/guides/python-client.md |
  awk '/^```$/ { on = 0 } on; /^```python/ { on = 1 }' >level3/keep_address.py
python -m grpc_tools.protoc -I level3 --python_out=level3 --grpc_python_out=level3 level3/nexus/v1/allocation.proto
python -u level3/keep_address.py bng-1 short mover >first.log 2>&1 &
eventually grep renewed first.log
python -u keep_address.py bng-2 short mover >second.log 2>&1 &
eventually grep 'session down: the address is lost' first.log
eventually grep renewed second.log
python -u level3/keep_address.py bng-1 short mover >third.log 2>&1 &
third=$!
eventually grep 'session down: the address is lost' second.log
eventually grep renewed third.log
kill "$third"
wait "$third"
grep "released $(sed -n 's/session up on //p' first.log)" third.log

# Short leases show the renewals, and the two ways in which the client must end a session by itself.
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
