# shellcheck shell=bash
# shellcheck source-path=SCRIPTDIR
# shellcheck source=../lib/proxy.sh
source "$ROOT/nexus-cli/src/test/manual/lib/proxy.sh"

start_proxy
ip address add 198.51.100.1 dev lo
nexus pool create homes --cidr 100.64.0.0/16 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
dial jane@acme.example S1 1
follow pools isp credentials

echo testing123 | tee prod/n1/red.secret >prod/n1/red-aaa.secret
chmod 600 prod/n1/red*.secret
# One AAA server stands for both.
sed 's/10.0.6.1/10.0.5.1/' "$BLOCKS/entry" >>prod/n1/radius.yaml
sed 's/^servers:.*/servers: [127.0.0.1:9000]/' "$BLOCKS/profile" >red/profile.yaml
follow complete-profile
eventually grep -q 'Reloaded the RADIUS clients file' n1.log

BNG=red-1 BNG_ADDRESS=198.51.100.1
dial ann@red.example S2 2
dial_refused jane@acme.example S3 3
follow check-login check-scope check-realm
account Stop ann@red.example S2 2
follow remove
