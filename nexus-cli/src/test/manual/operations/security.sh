# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"

install_node
follow create-key whoami revoke-key
