# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"
# shellcheck source=../lib/wall-clock.sh
source "$ROOT/nexus-cli/src/test/manual/lib/wall-clock.sh"

has_passed() {
  (($(date +%s) > $(date -d "$1" +%s)))
}

set_clock 2026-03-01T09:40Z
start_proxy
nexus pool create homes --cidr 203.0.113.0/24 --ttl 1h
nexus pool create homes6 --cidr 2001:db8::/40 --prefix-length 56 --ttl 1h
nexus isp set acme --realm acme.example --pool homes,homes6
dial jane@acme.example S1 1
BNG=bng-2 BNG_ADDRESS=192.0.2.12 dial bob@acme.example S2 2
stop_proxy

# Nexus warns about the history of a period in which it was off, so the node has to run at the time of the incident.
set_clock 2026-03-01T09:59:20Z
serve_proxy
account Interim-Update jane@acme.example S1 1
eventually has_passed 2026-03-01T10:00:01Z
account Interim-Update jane@acme.example S1 1
BNG=bng-2 BNG_ADDRESS=192.0.2.12 account Interim-Update bob@acme.example S2 2
stop_proxy

set_clock 2026-03-01T10:20Z
serve_proxy
# An Accounting-On ends no session that was last heard of before the step of the clock, or in the same second.
BNG=bng-2 BNG_ADDRESS=192.0.2.12 account Interim-Update bob@acme.example S2 2
eventually has_passed "$(date +@%s)"
account Stop jane@acme.example S1 1
BNG=bng-2 BNG_ADDRESS=192.0.2.12 send_packet acct 'Acct-Status-Type=Accounting-On, Acct-Delay-Time=0'
follow holder prefix ambiguous period suspect csv
export NODE=127.0.0.1
follow http
