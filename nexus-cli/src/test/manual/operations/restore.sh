# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"

# Sends a request of bng-1 as FreeRADIUS would. Usage: radius ROUTE USER [JSON MEMBERS]
radius() {
  curl -sS --cacert prod/ca.crt -H "Authorization: Bearer $key" -H 'Content-Type: application/json' \
    -d "{\"User-Name\": \"$2\", \"Acct-Session-Id\": \"$2-1\", \"NAS-Identifier\": \"bng-1\"${3:+, $3}}" \
    "https://n1.example.net:9001/api/v1/radius/$1?pool_id=homes"
}

# Usage: report STATUS USER ADDRESS
report() {
  radius accounting "$2" "\"Acct-Status-Type\": \"$1\", \"Framed-IP-Address\": \"$3\""
}

# Usage: connect USER ADDRESS
connect() {
  radius access "$1" | grep -F "\"$2\""
  report Start "$1" "$2"
}

install_node
nexus pool create homes --cidr 100.64.0.0/24 --gateway 100.64.0.1 --ttl 180
key=$(nexus key create freeradius --role bng)
connect ann 100.64.0.2
nexus backup /var/lib/nexus-backup --keep 8
connect bob 100.64.0.3

follow choose stop start check-empty restore
radius access cat | grep SEGMENT_RECOVERING
follow keys learning
list_sessions ann 100.64.0.2 bob 100.64.0.3
follow sync
connect cat 100.64.0.254
report Interim-Update ann 100.64.0.2
report Interim-Update bob 100.64.0.3
follow resumed check
