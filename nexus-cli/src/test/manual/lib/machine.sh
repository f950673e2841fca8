# shellcheck shell=bash
# Makes a scenario's namespaces look like the machine n1.example.net with the package installed. Overlays keep all changes to /etc and
# /var/lib in the scenario's directory. The functions systemctl, journalctl and ssh stand in for those programs.
for directory in /etc /var/lib; do
  mkdir -p "overlay$directory"/{upper,work}
  mount -t overlay overlay -o "lowerdir=$directory,upperdir=$PWD/overlay$directory/upper,workdir=$PWD/overlay$directory/work" \
    "$directory" || exit 1
done
rm -rf /etc/nexus /var/lib/nexus /var/lib/nexus.old /var/lib/nexus-backup /var/lib/nexus-bng-sync
mkdir /etc/nexus
echo 'nexus:x:10001:10001::/var/lib/nexus:/usr/sbin/nologin' >>/etc/passwd
echo 'nexus:x:10001:' >>/etc/group
echo 'nexus-bng-sync:x:10002:10002::/var/lib/nexus-bng-sync:/usr/sbin/nologin' >>/etc/passwd
echo 'nexus-bng-sync:x:10002:' >>/etc/group
ip address add 192.0.2.1/24 dev lo
printf '127.0.0.1 localhost %s\n192.0.2.1 n1.example.net\n' "$(hostname)" >/etc/hosts

systemctl() {
  case "$*" in
    'start nexus')
      nexus serve --config /etc/nexus/config.yaml >>nexus.log 2>&1 &
      node_pid=$!
      ;;
    'stop nexus')
      kill "$node_pid"
      wait "$node_pid" || [ $? = 143 ]
      ;;
    'start nexus-backup' | 'start nexus-bng-sync')
      # No systemd runs here that --timer could ask.
      sed -n 's/^Environment=/export /p; s/ --timer .*//; s|^ExecStart=/opt/nexus/bin/||p' "$ROOT/scripts/$2.service" |
        bash >>"$2.log" 2>&1
      ;;
    *) return 1 ;;
  esac
}

# Usage: journalctl -u UNIT [OPTION...]
journalctl() {
  cat "$2.log"
}

# Usage: ssh HOST COMMAND
ssh() {
  bash -c "$2"
}

# Installs and starts a cluster of one node, and selects the admin profile. Usage: install_node [OPTION of init...]
install_node() {
  nexus init --dir prod --node n1=n1.example.net "$@"
  install -o nexus -g nexus -m 600 -t /etc/nexus prod/n1/*
  systemctl start nexus
  export NEXUS_PROFILE=$PWD/prod/admin/profile.yaml
  nexus status --wait 60
}
