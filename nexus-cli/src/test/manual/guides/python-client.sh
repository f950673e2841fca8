# shellcheck shell=bash
# Only the last of the client's three nodes runs, so the client must fail over.
# The stage tours of .ci/release installs grpcio-tools and googleapis-common-protos.
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/hosts.sh"
export PATH=$ROOT/.nexus/tools/bin:$PATH
python -c 'import google.rpc, grpc_tools'
link_installation
start_node --san n1.example.net
node=$!
follow prepare
# The guide's key is limited to one BNG and one pool, but this tour plays several BNGs.
KEY=$(nexus key create tour --role bng)
export KEY
PYTHONPATH=. python "$ROOT/nexus-cli/src/test/manual/guides/bng_test.py"
nexus backup backup
nexus pool create short --cidr 192.0.2.0/24 --ttl 10
follow start

mkfifo events
exec 3<>events
python -u console.py bng-2 <&3 >second.log 2>&1 &
second=$!
echo 'allocate released short' >&3
eventually grep 'allocate released 192' second.log
nexus release released --pool short

# The example of feature level 3 runs with its own stubs. A subscriber moves from it to the current example, and back.
mkdir level3
git -C "$ROOT" archive 98f18a18:nexus-api/src/main/protobuf | tar -x -C level3
git -C "$ROOT" show 98f18a18:docs/guides/python-client.md |
  awk '/^```$/ { on = 0 } on; /^```python/ { on = 1 }' >level3/keep_address.py
python -m grpc_tools.protoc -I level3 --python_out=level3 --grpc_python_out=level3 level3/nexus/v1/allocation.proto
python -u level3/keep_address.py bng-3 short mover >first.log 2>&1 &
eventually grep renewed first.log
echo 'allocate mover short' >&3
eventually grep 'session down: the address is lost' first.log
python -u level3/keep_address.py bng-3 short mover >third.log 2>&1 &
third=$!
eventually grep 'end mover MOVED' second.log
eventually grep renewed third.log
kill "$third"
wait "$third"
grep "released $(sed -n 's/session up on //p' first.log)" third.log
eventually grep 'end released OPERATOR' second.log
kill "$second"

# The example of the newest release runs with its own stubs.
release=$(awk '!/^#/ { commit = $1 } END { print commit }' "$ROOT/.mvn/releases.txt")
mkdir released
git -C "$ROOT" archive "$release:nexus-api/src/main/protobuf" | tar -x -C released
git -C "$ROOT" archive "$release:docs/examples" | tar -x -C released
python -m grpc_tools.protoc -I released --python_out=released --grpc_python_out=released released/nexus/v1/{allocation,sync}.proto
echo 'allocate loyal short' | python released/console.py bng-4 | grep 'allocate loyal 192'
echo 'release loyal short' | python released/console.py bng-4 | grep 'end loyal HUNG_UP'

# The BNG starts from its saved table while no node runs. The table then returns the leases that the backup lacks.
kill -KILL "$node"
wait "$node" || true
python -u console.py lab-bng <&3 >restarted.log 2>&1 &
restarted=$!
NEXUS_DATA_DIR=$PWD/restored nexus serve --config prod/n1/config.yaml >restored.log 2>&1 &
nexus status --wait 60
nexus restore backup
eventually nexus lookup jane
kill "$restarted"
follow stop
nexus explain 203.0.113.3 | grep 'withheld.*joe found it in use'
