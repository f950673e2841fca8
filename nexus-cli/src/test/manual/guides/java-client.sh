# shellcheck shell=bash
# Only the first of the client's three nodes runs.
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/hosts.sh"
link_installation
start_node --san n1.example.net
nexus apply -f "$ROOT/conf/pools.yaml" --timeout 60 # the page's pool must not overlap those of the installation guide
follow prepare start

# A new process continues the saved sessions, and obeys an order to end one of them.
echo 'allocate ann lab' | bng lab-bng
nexus disconnect ann
mkfifo events
bng lab-bng <events >restarted.log 2>&1 &
restarted=$!
exec 3>events
eventually grep 'end ann OPERATOR' restarted.log
exec 3>&-
wait "$restarted"

follow stop
nexus explain 203.0.113.3 | grep -i declined
follow clean-up
