# The BNGs whose session tables `nexus bng sync-all` sends. nexus-bng-sync.service reads /etc/nexus/bngs.yaml.
# docs/operations/table-timer.md explains the keys, and docs/reference/untested-vendors.md has commands for several vendors.

# The time between two runs, from 10s to 1d. It must equal OnUnitActiveSec of nexus-bng-sync.timer.
period: 5m

bngs:
  # The name is a NAS-Identifier or an address that only this BNG has in `nexus bng list`.
  - name: bng-1
    # The command is a list of arguments, and runs without a shell. Quote an argument that contains a comma.
    command: [ssh, bng-1, "accel-cmd show sessions username,calling-sid,ip,ip6,ip6-dp"]

  # This BNG lists its PPPoE and DHCP sessions with separate commands, so each entry names the pools that its session table covers.
  # An entry that names a pool group follows the current members of that group.
  - name: bng-2
    command: [ssh, bng-2, "/ppp active print terse without-paging"]
    pools: [homes]
  - name: bng-2
    command: [ssh, bng-2, "/ip dhcp-server lease print terse without-paging where status=bound"]
    pools: [fibre]

  - name: 192.0.2.13
    command: [ssh, bng-3, "show subscribers | no-more"]
    # If the cluster has several address spaces, an entry needs either its space or its pools.
    space: default
    # The time limit for the command. The default is also the maximum: half the period, and at most 10m.
    command_timeout: 1m
    # If the exit code is unreliable, as when a router disconnects after `quit`, name the text with which a whole table ends.
    # ends_with: quit
