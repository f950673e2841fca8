# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

start_proxy
nexus pool create homes --cidr 100.64.0.0/16 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
printf 'joe@acme.example Cleartext-Password := "test"\n\tFramed-IP-Address = 100.64.0.50\n' >users
start_aaa users
dial jane@acme.example S1 1
dial_refused bob@acme.example S2 2 wrong
dial joe@acme.example S9 3
dial_refused joe@acme.example S10 4
follow search refusals lease bngs

address_of[S5]=${address_of[S1]}
account Start max@acme.example S5 5
follow conflict

follow old-session disconnect release
dial joe@acme.example S11 4
follow check
