package io.nexus.cli.transfer.export;

import io.nexus.api.v1.Allocation;
import io.nexus.cli.transfer.export.RadippoolFormat.Holder;
import io.nexus.cli.transfer.export.RadippoolFormat.PoolKey;
import io.nexus.statemachine.model.AddressText;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes the SQL that changes one pool of a {@code radippool} table while FreeRADIUS runs. PostgreSQL, MySQL and SQLite accept the
 * same text. Each statement is safe alone and may be repeated, so no transaction blocks the logins. All text is escaped as
 * rlm_sql does it, which leaves no quote or backslash.
 *
 * <p>The row of an address in use is <em>pinned</em>: it expires in the year 9999. Every query of sqlippool that matches a row
 * replaces its expiry time, so a row that is still pinned has gone to no other session.
 */
public final class RadippoolStatements {
    /** The largest pool whose addresses the statements may list. */
    public static final long POOL_SIZE_MAX = RadippoolFormat.POOL_SIZE_MAX;

    private static final int ADDRESSES_PER_STATEMENT = 500;

    private final String poolName;
    private final String inPool;
    private final Consumer<String> out;

    public RadippoolStatements(String poolName, Consumer<String> out) {
        this.poolName = RadippoolFormat.escaped(poolName);
        this.inPool = " WHERE pool_name = '" + this.poolName + "'";
        this.out = out;
    }

    public void delete(List<String> addresses) {
        forAddresses("DELETE FROM radippool" + inPool + " AND", addresses, "");
    }

    /** Deletes the rows that sqlippool takes for free, so that {@link #insert} can pin their addresses. */
    public void deleteExpired(List<String> addresses) {
        forAddresses("DELETE FROM radippool" + inPool + " AND expiry_time <= CURRENT_TIMESTAMP AND", addresses, "");
    }

    /** Shows the rows that these addresses still have, for example because the pool name was wrong. */
    public void showRemaining(List<String> addresses) {
        forAddresses(
                "SELECT pool_name, COUNT(*) AS not_deleted FROM radippool WHERE", addresses, " GROUP BY pool_name");
    }

    /**
     * Adds the missing rows. sqlippool gives a row to any login with its NAS and key, whatever its expiry time. A row therefore
     * names its holder only if the session is known to run, and no other lease has the same key.
     *
     * @param leases the pool's leases and suspect addresses, by address
     */
    public void insert(
            List<String> addresses, Map<String, Allocation> leases, ReportedSessions sessions, PoolKey poolKey) {
        RadippoolFormat format = new RadippoolFormat(ZoneOffset.UTC, poolKey, Map.of(), null);
        format.use(sessions);
        Map<String, Long> leasesByKey = leases.values().stream()
                .map(format::holder)
                .collect(Collectors.groupingBy(RadippoolStatements::nasAndKey, Collectors.counting()));
        for (String address : addresses) {
            Allocation lease = leases.get(address);
            Holder holder = lease == null || !lease.getState().equals("ACTIVE") || sessions.of(lease) == null
                    ? null
                    : format.holder(lease);
            if (holder == null || !isUsable(holder) || leasesByKey.getOrDefault(nasAndKey(holder), 0L) > 1) {
                holder = new Holder("", "", "", address); // a login that lacks the attributes would match an empty key
            }
            String cells = String.join(
                    "', '",
                    poolName,
                    address,
                    holder.nas(),
                    "",
                    holder.caller(),
                    lease == null ? RadippoolFormat.LONG_AGO : RadippoolFormat.PINNED,
                    holder.username(),
                    holder.key());
            out.accept("INSERT INTO radippool (" + RadippoolFormat.HEADER + ") SELECT '" + cells
                    + "' FROM (SELECT 1) AS one_row WHERE NOT EXISTS (SELECT 1 FROM radippool" + inPool
                    + " AND framedipaddress = '" + address + "');");
        }
    }

    /** Ignores case, as MySQL does. */
    private static String nasAndKey(Holder holder) {
        return holder.nas() + " " + holder.key().toLowerCase(Locale.ROOT);
    }

    /** The cells must fit the MySQL schema, and must not depend on the character set of the database client. */
    private static boolean isUsable(Holder holder) {
        return AddressText.parseAddress(holder.nas()).isOk()
                && !holder.key().isEmpty()
                && Math.max(holder.key().length(), holder.caller().length()) <= RadippoolFormat.MYSQL_NAME_MAX
                && holder.username().length() <= RadippoolFormat.MYSQL_USERNAME_MAX
                && (holder.key() + holder.caller() + holder.username()).chars().allMatch(c -> c <= Byte.MAX_VALUE);
    }

    /** Frees the pinned rows of these addresses, and counts those that stay pinned. */
    public void unpin(List<String> addresses) {
        String pinned = inPool + " AND expiry_time = '" + RadippoolFormat.PINNED + "'";
        forAddresses(
                "UPDATE radippool SET nasipaddress = '', expiry_time = '" + RadippoolFormat.LONG_AGO + "'" + pinned
                        + " AND",
                addresses,
                "");
        out.accept("SELECT COUNT(*) AS pinned FROM radippool" + pinned + ";");
    }

    /** Lists the addresses, because MySQL and SQLite would compare the ends of a range as text. */
    private void forAddresses(String head, List<String> addresses, String tail) {
        for (int from = 0; from < addresses.size(); from += ADDRESSES_PER_STATEMENT) {
            List<String> part = addresses.subList(from, Math.min(addresses.size(), from + ADDRESSES_PER_STATEMENT));
            out.accept(head + " framedipaddress IN ('" + String.join("', '", part) + "')" + tail + ";");
        }
    }
}
