# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"
# shellcheck source=../lib/wall-clock.sh
source "$ROOT/nexus-cli/src/test/manual/lib/wall-clock.sh"

set_clock 2026-03-01T02:00Z
start_proxy
nexus pool create homes --cidr 100.64.0.0/16 --ttl 1h --block-length 24
nexus isp set acme --realm acme.example --pool homes
dial jane@acme.example S1 1
dial bob@acme.example S2 2
follow inventory

# Jane moves to bng-2. Bob's Stop is lost.
account Stop jane@acme.example S1 1
BNG=bng-2 BNG_ADDRESS=192.0.2.12 dial jane@acme.example S3 1
follow remaining too-early
stop_proxy

set_clock 2026-03-01T02:45Z
serve_proxy
BNG=bng-2 BNG_ADDRESS=192.0.2.12 account Interim-Update jane@acme.example S3 1
follow release blocks check

# The way back: a draining pool restores the lease of a session that was up after all.
nexus pool update homes --drain --force
account Interim-Update bob@acme.example S2 2
nexus lookup bob@acme.example
