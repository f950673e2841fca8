# shellcheck shell=bash
# An ISP around one node in proxy mode. FreeRADIUS is the AAA server, and radclient sends the packets of the BNG that BNG and
# BNG_ADDRESS name. Every user has the password "test".
BNG=bng-1 BNG_ADDRESS=192.0.2.11
declare -A address_of

# Starts or restarts the AAA server with these entries of its users file. Usage: start_aaa [FILE]
start_aaa() {
  if [ -n "${aaa_pid:-}" ]; then
    kill "$aaa_pid"
    wait "$aaa_pid" || true
  fi
  mkdir -p aaa
  install -m 600 "$ROOT/nexus-cli/src/test/manual/lib/proxy-aaa.conf" aaa/radiusd.conf
  { cat "${1:-/dev/null}" && echo 'DEFAULT Cleartext-Password := "test"'; } >aaa/users
  : >aaa/log
  AAA_DIR=$PWD/aaa LD_PRELOAD='' freeradius -f -l stdout -d "$PWD/aaa" >>aaa/log 2>&1 &
  aaa_pid=$!
  eventually grep -q 'Ready to process requests' aaa/log
}

# Starts the AAA server and the node. The realm of a user name selects its pools.
start_proxy() {
  local address
  for address in 10.0.5.1 192.0.2.11 192.0.2.12; do
    ip address add "$address" dev lo
  done
  start_aaa /dev/null
  nexus init --dir prod --node n1=127.0.0.1 --radius-clients 192.0.2.0/24 --radius-upstream 10.0.5.1 \
    --radius-unsigned upstreams --radius-secret-file <(echo testing123)
  echo '  disconnect_port: 3799' >>prod/n1/radius.yaml
  export NEXUS_PROFILE=$PWD/prod/admin/profile.yaml
  serve_proxy
}

serve_proxy() {
  NEXUS_DATA_DIR=$PWD/data nexus serve --config prod/n1/config.yaml >>n1.log 2>&1 &
  node_pid=$!
  nexus status --wait 60
}

stop_proxy() {
  kill "$node_pid"
  wait "$node_pid" || true
}

# Prints the response, and fails for an Access-Reject. Usage: send_packet auth|acct ATTRIBUTES
send_packet() {
  radclient -x -t 2 -r 5 127.0.0.1 "$1" testing123 \
    <<<"Packet-Src-IP-Address=$BNG_ADDRESS, NAS-IP-Address=$BNG_ADDRESS, NAS-Identifier=$BNG, $2"
}

# A line is a digit that selects the MAC address and the circuit. Usage: session_attributes USER SESSION LINE
session_attributes() {
  echo "User-Name=\"$1\", Acct-Session-Id=\"$2\", Calling-Station-Id=\"02:00:00:00:00:0$3\", ADSL-Agent-Circuit-Id=\"olt-1/$3\""
}

# Logs in and reports the Start. Usage: dial USER SESSION LINE [PASSWORD]
dial() {
  local reply
  reply=$(send_packet auth "$(session_attributes "$@"), User-Password=${4:-test}, Message-Authenticator=0x00") || return
  address_of[$2]=$(grep -E 'Framed-IP-Address|Delegated-IPv6-Prefix' <<<"$reply" | paste -sd,)
  account Start "$@"
}

# Usage: dial_refused USER SESSION LINE [PASSWORD]
dial_refused() {
  ! dial "$@"
}

# Usage: account Start|Interim-Update|Stop USER SESSION LINE
account() {
  send_packet acct "Acct-Status-Type=$1, Acct-Delay-Time=0, $(session_attributes "${@:2}"), ${address_of[$3]}"
}
