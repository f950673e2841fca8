# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

# These routers send no circuit id.
session_attributes() {
  echo "User-Name=\"$1\", Acct-Session-Id=\"$2\", Calling-Station-Id=\"02:00:00:00:00:0$3\""
}

start_proxy
nexus pool create homes --cidr 100.64.0.0/29 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
dial jane@acme.example S1 1
for line in 2 3 4 5; do
  dial "user$line@acme.example" "S$line" "$line"
done

# bng-1 dies. Only one of its five routers dials bng-2, which is too few to show the failure.
BNG=bng-2 BNG_ADDRESS=192.0.2.12
eventually sh -c 'nexus bng list | grep bng-1'
dial_refused jane@acme.example S6 1
follow refusals release
eventually dial jane@acme.example S7 1
follow check
