# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

start_proxy
nexus pool create homes --cidr 100.64.0.0/29 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
dial ann@acme.example S1 1
dial bob@acme.example S2 2
dial cid@acme.example S3 3
list_sessions ann@acme.example 100.64.0.2 bob@acme.example 100.64.0.3 eve@acme.example 100.64.0.6
follow compare repair cut-short file

# The free address goes out. That of eve is in use, and that of cid is withheld because only one table has lacked it.
dial fay@acme.example S4 4
dial_refused gus@acme.example S5 5
