# shellcheck shell=bash
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"

reloads() {
  grep -c 'Reloaded the TLS files' nexus.log || true
}

has_reloaded_since() {
  [ "$(reloads)" -gt "$1" ]
}

# Follows a block that copies files to the node, and waits until the node has loaded them.
follow_and_reload() {
  local before
  before=$(reloads)
  follow "$1"
  eventually has_reloaded_since "$before"
}

# Succeeds if the node accepts the client certificate in the directory.
accepts() {
  curl -fsS --cacert prod/ca.crt --cert "$1/client.crt" --key "$1/client.key" https://n1.example.net:9001/api/v1/whoami
}

install_node --days 10
follow push
export NODES=n1
follow list expiring
follow_and_reload renew-node
follow check-node issue-client check-client

cp -a prod/portal leaked
follow renew-client
accepts leaked
follow_and_reload revoke
follow check-revoked
if accepts leaked; then exit 1; fi

for step in trust reissue finish; do
  follow_and_reload "$step"
  accepts prod/portal
done
follow check-ca
