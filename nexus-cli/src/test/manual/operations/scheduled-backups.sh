# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"

install_node
nexus pool create homes --cidr 100.64.0.0/24
nexus allocate ann --pool homes
follow profile install first-backup
