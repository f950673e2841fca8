# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"

mount -t tmpfs backups /var/backups
install_node
nexus pool create homes --cidr 100.64.0.0/24
nexus allocate ann --pool homes
follow back-up incremental check

# The rehearsal takes the newest backup of the timer.
nexus backup /var/lib/nexus-backup --keep 8
follow drill end-drill
