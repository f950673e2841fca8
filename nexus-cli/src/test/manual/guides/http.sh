# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/hosts.sh"
start_node --san n1.example.net
follow connect allocate lease look-up quarantine renew error retry release clean-up
