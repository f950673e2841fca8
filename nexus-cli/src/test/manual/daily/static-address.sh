# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

start_proxy
nexus pool create homes --cidr 100.64.0.0/16 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
dial jane@acme.example S1 1
dial bob@acme.example S2 2
follow choose reserve
start_aaa "$BLOCKS/users"

follow disconnect
account Stop jane@acme.example S1 1
dial jane@acme.example S3 1
account Stop bob@acme.example S2 2
dial bob@acme.example S4 2
[[ ${address_of[S4]} == *100.64.0.51 ]]
follow check remove

start_aaa /dev/null
account Stop bob@acme.example S4 2
dial bob@acme.example S5 2
follow check-removed
