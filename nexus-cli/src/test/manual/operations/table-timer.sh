# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"

# Usage: report_start USER ADDRESS
report_start() {
  curl -sS --fail --cacert prod/ca.crt -H "Authorization: Bearer $radius_key" https://n1.example.net:9001/api/v1/radius/accounting \
    --json '{"Acct-Status-Type": "Start", "NAS-Identifier": "bng-1",
      "User-Name": "'"$1"'", "Acct-Session-Id": "'"$1"'", "Framed-IP-Address": "'"$2"'"}'
}

install_node
nexus pool create homes --cidr 100.64.0.0/24 --timeout 60
radius_key=$(nexus key create radius --role bng)
report_start ann 100.64.0.2
report_start bob 100.64.0.3
list_sessions ann 100.64.0.2 bob 100.64.0.3
cp "$BLOCKS/bngs" /etc/nexus/bngs.yaml
follow profile install first-run
