package io.nexus.cli.transfer.export;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.server.mapping.CsvLine;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.UnitRange;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Formats the {@code radippool} table of FreeRADIUS 3 as CSV, without the generated {@code id}.
 *
 * <p>sqlippool returns a former address only if {@code pool_name}, {@code nasipaddress} and {@code pool_key} match the
 * login. Text is therefore written as rlm_sql stores it, with {@code =XX} for unsafe characters. Every cell is quoted,
 * because PostgreSQL reads an unquoted empty cell as NULL.
 */
public final class RadippoolFormat implements LeaseFormat {
    /** A /10. The table needs a row for every address. */
    static final long POOL_SIZE_MAX = 1L << 22;

    static final String HEADER =
            "pool_name,framedipaddress,nasipaddress,calledstationid,callingstationid,expiry_time,username,pool_key";
    private static final String NEVER = "9999-12-31 00:00:00";
    /** The expiry time of a row in use that no report may extend. It differs from that of a permanent allocation. */
    static final String PINNED = "9999-12-30 00:00:00";

    static final String LONG_AGO = "2000-01-01 00:00:00";
    private static final String ANY_BNG = "*";
    private static final String SAFE_PUNCTUATION = "@.-_: /";
    static final int MYSQL_USERNAME_MAX = 64;
    static final int MYSQL_NAME_MAX = 30;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    /** The value that identifies a lease in sqlippool. The stock configuration uses NAS-Port. */
    public enum PoolKey {
        username("User-Name"),
        mac("Calling-Station-Id"),
        circuit("NAS-Port-Id"),
        port("NAS-Port");

        private final String attribute;

        PoolKey(String attribute) {
            this.attribute = attribute;
        }
    }

    private final ZoneId zone;
    private final PoolKey poolKey;
    private final Map<String, String> nasAddresses;
    private final @Nullable String macExample;
    private ReportedSessions sessions = new ReportedSessions();
    private LeaseDurationAdvice leaseDuration = new LeaseDurationAdvice(sessions);
    private long guessedMacs;
    private final Set<String> keys = new HashSet<>();
    private final Map<String, String> poolNames = new HashMap<>();
    private long unmatched;
    private long pinned;
    private long sharedKeys;
    private long permanent;
    private long guardedCells;
    private long tooWide;

    /**
     * @param nasAddresses NAS-IP-Address by BNG id, or by {@code *} for all other allocations
     * @param macExample any MAC address in the notation that the BNGs use in Calling-Station-Id; null for the reported one
     */
    public RadippoolFormat(
            ZoneId zone, PoolKey poolKey, Map<String, String> nasAddresses, @Nullable String macExample) {
        this.zone = zone;
        this.poolKey = poolKey;
        this.nasAddresses = nasAddresses;
        this.macExample = macExample;
    }

    /** Supplies what the options leave open. */
    public void use(ReportedSessions reported) {
        sessions = reported;
        leaseDuration = new LeaseDurationAdvice(reported);
    }

    @Override
    public Family family() {
        return Family.IPV4;
    }

    @Override
    public void prepare(List<Pool> pools) {
        nasAddresses.forEach((bng, address) -> {
            if (!isIpv4(address)) {
                throw new CommandException(
                        ExitCode.USAGE, "--nas " + bng + ": '" + address + "' is not an IPv4 address.");
            }
        });
        if (macExample != null && !isMacExample(macExample)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--mac-format must be a MAC address with twelve digits, such as AA-BB-CC-DD-EE-FF.");
        }
        for (Pool pool : pools) {
            poolNames.put(pool.getSpec().getId(), ImportMark.statedName(pool.getSpec()));
            if (pool.getSize() > POOL_SIZE_MAX) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "Pool " + pool.getSpec().getId() + " has "
                                + Plurals.count(pool.getSize(), "address", "addresses")
                                + ". radippool needs a row for each, and the limit is "
                                + Plurals.count(POOL_SIZE_MAX, "row") + " for one pool.");
            }
        }
    }

    @Override
    public String header() {
        return HEADER;
    }

    static boolean isMacExample(String text) {
        return Macs.parse(text).isOk()
                && text.chars().filter(HexFormat::isHexDigit).count() == 12;
    }

    /** The escaped cells by which sqlippool finds a session's row. An unknown one is empty. */
    record Holder(String nas, String caller, String username, String key) {}

    Holder holder(Allocation allocation) {
        ReportedSessions.Session session = sessions.of(allocation);
        String name = session == null ? allocation.getSubscriberId() : session.username();
        String caller =
                session == null || macExample != null ? macInBngNotation(allocation) : escaped(session.caller());
        String key = switch (poolKey) {
            case username -> escaped(name);
            case mac -> caller;
            case circuit -> escaped(allocation.getCircuitId());
            case port -> session != null && session.isLatestOf(allocation) ? escaped(session.port()) : "";
        };
        return new Holder(nasAddress(allocation.getGatewayId()), caller, escaped(unambiguous(name)), key);
    }

    @Override
    public String line(Allocation allocation) {
        String poolName = poolNames.getOrDefault(allocation.getPoolId(), allocation.getPoolId());
        leaseDuration.add(allocation);
        long guessedBefore = guessedMacs;
        Holder holder = holder(allocation);
        String nas = holder.nas;
        String username = holder.username;
        String key = holder.key;
        if (nas.isEmpty() || key.isEmpty()) {
            // A login without NAS-IP-Address or without the key's attribute would match an empty cell.
            unmatched++;
            key = key.isEmpty() ? allocation.getIp() : key;
        } else if (!keys.add(poolName + " " + nas + " " + key)) {
            sharedKeys++;
        }
        boolean isTooWide = username.length() > MYSQL_USERNAME_MAX
                || holder.caller.length() > MYSQL_NAME_MAX
                || key.length() > MYSQL_NAME_MAX
                || poolName.length() > MYSQL_NAME_MAX;
        tooWide += isTooWide ? 1 : 0;
        boolean isPermanent = allocation.getAllocType() == AllocType.ALLOC_TYPE_PERMANENT;
        permanent += isPermanent ? 1 : 0;
        String expiry = isPermanent
                ? NEVER
                : TIME.format(Instant.ofEpochSecond(allocation.getExpiresAt()).atZone(zone));
        boolean mayMissUpdates = nas.isEmpty() || holder.key.isEmpty() || guessedMacs > guessedBefore;
        if (mayMissUpdates && !isPermanent && sessions.mayRunOn(allocation)) {
            pinned++;
            expiry = PINNED;
        }
        return row(poolName, allocation.getIp(), nas, "", holder.caller, expiry, username, key);
    }

    @Override
    public void freeLines(Pool pool, Set<String> usedAddresses, Consumer<String> out) {
        String poolName = ImportMark.statedName(pool.getSpec());
        AddressPlan plan = KnownPool.of(pool.getSpec()).plan();
        for (UnitRange range : plan.ownUnits()) {
            for (long unit = range.first(); unit <= range.last(); unit++) {
                if (plan.isOffLimits(unit)) {
                    continue;
                }
                String address = plan.prefix(unit).address();
                if (!usedAddresses.contains(address)) {
                    out.accept(row(poolName, address, "", "", "", LONG_AGO, "", ""));
                }
            }
        }
    }

    private String nasAddress(String bng) {
        return nasAddresses.getOrDefault(
                bng, isIpv4(bng) ? bng : nasAddresses.getOrDefault(ANY_BNG, sessions.nasAddress(bng)));
    }

    private static boolean isIpv4(String text) {
        return !text.contains(":") && AddressText.parseAddress(text).isOk();
    }

    private String macInBngNotation(Allocation allocation) {
        String mac = ClientIds.mac(allocation);
        if (mac.isEmpty()) {
            return "";
        }
        String example = macExample != null ? macExample : sessions.macExample(allocation.getGatewayId());
        if (example == null) {
            guessedMacs++;
            return mac;
        }
        String digits = mac.replace(":", "");
        StringBuilder text = new StringBuilder(example);
        for (int i = 0, next = 0; i < text.length(); i++) {
            if (HexFormat.isHexDigit(text.charAt(i))) {
                text.setCharAt(i, digits.charAt(next++));
            }
        }
        return example.chars().anyMatch(Character::isUpperCase)
                ? text.toString().toUpperCase(Locale.ROOT)
                : text.toString();
    }

    /**
     * The PostgreSQL queries store a backslash before each backslash and quote of a name, and an import removes it. A name
     * that already looks like that is therefore written in this form.
     */
    private static String unambiguous(String name) {
        boolean looksQuoted = name.contains("\\\\") || name.contains("\\\"");
        return looksQuoted ? name.replace("\\", "\\\\").replace("\"", "\\\"") : name;
    }

    /** Escapes as rlm_sql does with the default {@code safe_characters}. Non-ASCII characters stay. */
    static String escaped(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > Byte.MAX_VALUE || Character.isLetterOrDigit(c) || SAFE_PUNCTUATION.indexOf(c) >= 0) {
                escaped.append(c);
            } else {
                escaped.append('=').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
            }
        }
        return escaped.toString();
    }

    /** Escaped text has no apostrophe or quote, so a leading apostrophe is always a guard against a formula or NULL. */
    private String row(String... cells) {
        StringJoiner row = new StringJoiner("\",\"", "\"", "\"");
        for (String cell : cells) {
            boolean needsGuard = CsvLine.isEscaped("'" + cell) || cell.equals("NULL");
            guardedCells += needsGuard ? 1 : 0;
            row.add(needsGuard ? "'" + cell : cell);
        }
        return row.toString();
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add("Times are in " + zone + ", which must be the database's time zone (--zone).");
        notes.add("Set pool_key = \"%{" + poolKey.attribute + "}\" in mods-available/sqlippool (--pool-key).");
        if (poolKey != PoolKey.port && !sessions.isEmpty()) {
            notes.add("To keep the stock pool_key, export with --pool-key port.");
        }
        leaseDuration.text().ifPresent(notes::add);
        if (guessedMacs > 0) {
            notes.add(Plurals.count(guessedMacs, "MAC address", "MAC addresses")
                    + " of unknown notation: written as aa:bb:cc:dd:ee:ff. If the BNG sends another, give --mac-format,"
                    + " or no accounting packet matches these rows.");
        }
        if (unmatched > 0) {
            notes.add(Plurals.count(unmatched, "allocation") + " without a NAS address (--nas) or a pool key: sqlippool"
                    + " keeps these addresses until they expire, but gives their holders other ones.");
        }
        if (pinned > 0) {
            notes.add(Plurals.count(pinned, "row")
                    + " of RADIUS sessions that Interim-Updates may not match: pinned until the year 9999."
                    + " Once these sessions have ended, run: UPDATE radippool SET expiry_time = '" + LONG_AGO
                    + "' WHERE expiry_time = '" + PINNED + "';");
        }
        if (sharedKeys > 0) {
            notes.add(
                    "Warning: " + Plurals.count(sharedKeys, "allocation") + " with the pool key of another at the same"
                            + " NAS. sqlippool would give both lines one address. Choose another --pool-key.");
        }
        if (permanent > 0) {
            notes.add(Plurals.count(permanent, "row") + " without an end: give these users a static Framed-IP-Address,"
                    + " because sqlippool applies lease_duration at the next login.");
        }
        if (tooWide > 0) {
            notes.add("Warning: " + Plurals.count(tooWide, "allocation") + " too wide for the stock MySQL schema. Widen"
                    + " pool_name, callingstationid, username and pool_key first.");
        }
        if (guardedCells > 0) {
            notes.add(Plurals.count(guardedCells, "cell")
                    + " with an apostrophe that keeps the text from being read as a formula or NULL."
                    + " After loading, run: UPDATE radippool SET pool_name = TRIM(LEADING '''' FROM pool_name),"
                    + " callingstationid = TRIM(LEADING '''' FROM callingstationid),"
                    + " username = TRIM(LEADING '''' FROM username), pool_key = TRIM(LEADING '''' FROM pool_key);");
        }
        return notes;
    }
}
