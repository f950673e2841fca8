# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

start_proxy
nexus backup backup
nexus pool create homes --cidr 100.64.0.0/29 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
for line in 1 2 3 4 5; do
  dial "user$line@acme.example" "S$line" "$line"
done
dial_refused jane@acme.example S6 6
list_sessions user1 100.64.0.2 user2 100.64.0.3 user3 100.64.0.4 user4 100.64.0.5 user5 100.64.0.6
eventually sh -c 'nexus alerts | grep "bng sync"' # a node surveys its BNGs every five seconds
follow alerts usage compare grow shrink

follow group switch
dial jane@acme.example S7 6
account Interim-Update user1@acme.example S1 1
follow check
