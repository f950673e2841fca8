# shellcheck shell=bash
# A node that was installed without RADIUS becomes a proxy in front of FreeRADIUS.
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/machine.sh"
# shellcheck source=/dev/null
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

ip address add 10.0.5.1 dev lo
start_aaa /dev/null
install_node
nexus apply -f "$ROOT/conf/pools.yaml" --timeout 60

cp "$BLOCKS/clients" prod/n1/radius.yaml
follow secrets
echo testing123 >prod/n1/radius.secret # the secret that the AAA server already has
cp prod/n1/radius.yaml prod/n1/*.secret .
follow install-files
cat "$BLOCKS/node-settings" >>/etc/nexus/config.yaml
nexus serve --config /etc/nexus/config.yaml --check-config
systemctl stop nexus
systemctl start nexus
nexus status --wait 60
follow check-endpoint test-login test-accounting

# The Stop has released the lease, and has left no suspect address.
nexus explain "$(awk '/Framed-IP-Address/ { print $3 }' accept.txt)" | tee explanation.txt
if grep -E 'leased|possibly still used' explanation.txt; then
  exit 1
fi
