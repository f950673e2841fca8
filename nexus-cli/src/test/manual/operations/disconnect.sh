# shellcheck shell=bash
# Two sessions report one address, and their BNG acknowledges a Disconnect-Request.
ip address add 192.0.2.11 dev lo
nexus init --dir prod --node n1=127.0.0.1 --radius-clients 192.0.2.11 --radius-secret-file <(echo testing123)
echo '  disconnect_port: 3799' >>prod/n1/radius.yaml
NEXUS_DATA_DIR=$PWD/data nexus serve --config prod/n1/config.yaml >n1.log 2>&1 &
export NEXUS_PROFILE=$PWD/prod/admin/profile.yaml

python3 - <<'PYTHON' &
import hashlib, socket

DISCONNECT_ACK, HEADER_LENGTH = 41, 20
bng = socket.socket(type=socket.SOCK_DGRAM)
bng.bind(("192.0.2.11", 3799))
while True:
    request, node = bng.recvfrom(4096)
    header = bytes([DISCONNECT_ACK, request[1], 0, HEADER_LENGTH])
    bng.sendto(header + hashlib.md5(header + request[4:HEADER_LENGTH] + b"testing123").digest(), node)
PYTHON

# Usage: report STATUS USER SESSION MAC
report() {
  radclient 127.0.0.1:1813 acct testing123 <<<"Acct-Status-Type=$1, User-Name=$2, Acct-Session-Id=$3, Calling-Station-Id=$4
    Framed-IP-Address=100.64.0.7, NAS-Identifier=bng-1, NAS-IP-Address=192.0.2.11, Packet-Src-IP-Address=192.0.2.11"
}

nexus status --wait 60
nexus pool create homes --cidr 100.64.0.0/16 --ttl 3600
report Start jane A1 02:00:00:00:00:0a
report Start bob B1 02:00:00:00:00:0b
follow list-sessions disconnect
report Stop bob B1 02:00:00:00:00:0b
follow check-disconnect
