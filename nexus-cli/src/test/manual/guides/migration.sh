# shellcheck shell=bash
# The old system is the stock radippool table in PostgreSQL, with 120 sessions, and a users file with one static address.
mount -t tmpfs tmpfs /run
programs=$(dirname "$(find /usr/lib/postgresql -name initdb | sort | tail -n 1)")
install -d -o postgres /run/postgresql
runuser -u postgres -- "$programs/initdb" --no-sync --auth trust --username root /run/postgresql/data
runuser -u postgres -- "$programs/pg_ctl" start --pgdata /run/postgresql/data --log /run/postgresql/log
createdb radius
psql radius -v ON_ERROR_STOP=1 -f /etc/freeradius/3.0/mods-config/sql/ippool/postgresql/schema.sql -f - <<'SQL'
INSERT INTO radippool (pool_name, framedipaddress)
  SELECT 'fibre', inet '100.70.0.0' + n FROM generate_series(10, 200) n WHERE n <> 53
  UNION ALL SELECT 'fibre', inet '100.80.0.0' + n FROM generate_series(10, 19) n;
UPDATE radippool SET username = 'user' || id, nasipaddress = '192.0.2.11', pool_key = id, expiry_time = now() + interval '1 hour'
  WHERE id <= 120;
SQL
printf 'ann Cleartext-Password := "test"\n\tFramed-IP-Address = 100.70.0.200\n' >users

nexus serve >n1.log 2>&1 &
nexus status --wait 60
follow dry-run import check-import
psql radius -c "UPDATE radippool SET username = 'successor' WHERE id = 1"
follow replace check-replace

# Sends a request as the FreeRADIUS module does. Usage: send ROUTE USER PORT [ATTRIBUTE VALUE]...
send() {
  local route=$1 attributes
  attributes=$(printf '"%s":"%s",' User-Name "$2" NAS-Port "$3" Acct-Session-Id "S$3" NAS-IP-Address 192.0.2.11 "${@:4}")
  curl -sS --fail-with-body "http://127.0.0.1:9001/api/v1/radius/$route" -d "{${attributes%,}}"
}

psql radius -At -F ' ' -c 'SELECT username, pool_key, framedipaddress FROM radippool WHERE id <= 120' >sessions
while read -r user port address; do
  send accounting "$user" "$port" Acct-Status-Type Interim-Update Framed-IP-Address "$address"
done <sessions
send 'access?pool_id=fibre' ann 500 reply:Framed-IP-Address 100.70.0.200
send accounting ann 500 Acct-Status-Type Start Framed-IP-Address 100.70.0.200
send 'access?pool_id=fibre' newcomer 501
send accounting newcomer 501 Acct-Status-Type Start Framed-IP-Address 100.70.0.131
follow verify check-reports export load check-load
runuser -u postgres -- "$programs/pg_ctl" stop --pgdata /run/postgresql/data
