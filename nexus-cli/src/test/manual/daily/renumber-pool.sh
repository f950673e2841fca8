# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

start_proxy
nexus pool create homes --cidr 100.64.0.0/24 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
dial jane@acme.example S1 1
follow add drain move
account Stop jane@acme.example S1 1
dial jane@acme.example S2 1
follow check delete
dial bob@acme.example S3 2
