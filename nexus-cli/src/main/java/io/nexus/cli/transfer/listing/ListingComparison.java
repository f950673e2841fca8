package io.nexus.cli.transfer.listing;

import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.listing.ListingRow.Result;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.UserNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a BNG's listing with the pools in which the BNG has something, and repairs the differences. This class decides what needs the whole
 * listing. The pool checks each address again when it changes it, so concurrent logins are safe. Every method blocks.
 */
final class ListingComparison {
    /** A complete listing may lack this many sessions that seem to be up, because their Stops are lost or on their way. */
    private static final int MISSING_TOLERATED = 3;

    private static final int MISSING_PERCENT_MAX = 2;

    /** A listing is refused if its unfinished addresses could be more than this many, because withholding them would empty the pools. */
    private static final int POSSIBLE_MAX = 1_024;

    private final List<PoolListing> pools;
    private final Set<String> selected;
    private final boolean coversAllSelected;
    private final int periodSeconds;
    private final boolean isForced;
    private final Map<PoolListing, List<ListingEntry>> listed = new HashMap<>();
    private final Map<PoolListing, List<ListingRow>> rows = new LinkedHashMap<>();
    private final Set<RadiusAttribute> kinds = EnumSet.noneOf(RadiusAttribute.class);
    private final Set<Use> uses = new HashSet<>();
    private final Set<Session> listedSessions = new HashSet<>();
    private final Map<RadiusAttribute, Set<String>> listedHolders = new EnumMap<>(RadiusAttribute.class);
    private final List<String> doubtsOfText = new ArrayList<>();

    /** The selected pools in which the BNG has addresses according to Nexus, but none according to the listing. */
    private final Set<PoolListing> omitted = new LinkedHashSet<>();

    /** The listed addresses whose sessions have stopped reporting. */
    private long listedOverdue;

    /** The listed addresses whose sessions report on time. A recent address does not count, because a mark makes it so. */
    private long listedActive;

    /** The sessions that report their address, but have a row without any. */
    private long unshownReporting;

    private boolean isEmpty;

    /** A sentence before the rows may be the error of another command, whose sessions are then missing. */
    private String unknownTitle = "";

    private record Line(String subscriber, long key) {
        static Line of(ListingFinding finding) {
            return new Line(finding.getSubscriberId(), finding.getLine());
        }
    }

    /** One address of an access line. */
    private record Use(Line line, RadiusAttribute kind, boolean isListed) {}

    private record Session(Line line, String id) {}

    /** Only the selected pools get results. The others show whether a line is online with another kind of address. */
    ListingComparison(BngSyncRun.Options options, List<PoolListing> pools, Set<String> selected) {
        // Otherwise a pool without a listed address may belong to another kind of session, which the BNG lists with
        // another command.
        this.coversAllSelected = options.isForced() || !options.poolIds().isEmpty();
        this.isForced = options.isForced();
        this.periodSeconds = options.periodSeconds();
        this.pools = pools;
        this.selected = selected;
    }

    public void compare(SessionListing listing) {
        Map<PoolListing, List<ListingFinding>> missing = new HashMap<>();
        pools.forEach(pool -> missing.put(pool, compare(pool, listing)));
        isEmpty = kinds.isEmpty();
        if (isEmpty) {
            listing.requireTable();
        }
        unknownTitle = listing.unknownTitle();
        DamagedRows.Meanings meanings = interpretDamagedRows(listing, missing);
        rows.keySet().removeIf(pool -> !selected.contains(pool.pool.id()));
        rows.forEach((pool, ofPool) -> {
            if (!coversAllSelected
                    && !isEmpty
                    && covers(pool.kind())
                    && ofPool.isEmpty()
                    && missing.getOrDefault(pool, List.of()).stream()
                            .anyMatch(finding -> !pool.isOptedIn || !isUnaddressed(finding))) {
                omitted.add(pool);
            }
        });
        rows.forEach((pool, ofPool) -> missing.getOrDefault(pool, List.of()).forEach(finding -> {
            Result result = judgeMissing(pool, finding);
            boolean isUnshown = result == Result.ONLY_NEXUS
                    && (meanings.unshown().contains(finding.getIp())
                            || (!unknownTitle.isEmpty() && isReporting(finding)));
            boolean isDoubtful = isUnshown || meanings.cut().contains(finding.getIp());
            unshownReporting += isUnshown && isReporting(finding) ? 1 : 0;
            ofPool.add(new ListingRow(pool.pool.id(), isDoubtful ? Result.DOUBTFUL : result, "", finding, false));
        }));
        doubtsOfText.addAll(listing.doubts(rows().stream()
                .filter(row -> row.result() == Result.DOUBTFUL
                        || (row.result() == Result.UNUSED && !row.finding().getReported()))
                .filter(row -> !is(row.finding(), Verdict.OVERDUE))
                .count()));
        if (listing.mayHaveRowWithoutAddress()) {
            keepWaitingAddresses(listing.damagedRows());
        }
        keepPossibleAddresses(listing.damagedRows(), meanings.open(), finding -> !is(finding, Verdict.CONFLICT));
        keepPossibleAddresses(listing.damagedRows(), meanings.unexpected(), ListingFinding::getWaiting);
    }

    private DamagedRows.Meanings interpretDamagedRows(
            SessionListing listing, Map<PoolListing, List<ListingFinding>> missing) {
        Set<String> agreed = new HashSet<>();
        rows.forEach((pool, ofPool) -> ofPool.stream()
                .filter(row -> row.result() == Result.AGREED || row.result() == Result.REPLACED)
                .forEach(row -> {
                    agreed.add(row.finding().getIp());
                    listedHolders
                            .computeIfAbsent(pool.kind(), kind -> new HashSet<>())
                            .add(row.finding().getSubscriberId());
                }));
        return listing.damagedRows().interpret(holders(missing), agreed::contains);
    }

    /** Returns the holder of each address. The name is empty if the listing has another address of that holder and kind, because it is then no clue. */
    private NavigableMap<String, String> holders(Map<PoolListing, List<ListingFinding>> addresses) {
        NavigableMap<String, String> holders = new TreeMap<>();
        addresses.forEach((pool, findings) -> findings.forEach(finding -> holders.put(
                finding.getIp(),
                listedHolders.getOrDefault(pool.kind(), Set.of()).contains(finding.getSubscriberId())
                        ? ""
                        : finding.getSubscriberId())));
        return holders;
    }

    /** Adds the waiting addresses whose subscriber has a row without an address, because the Stop of that session may have been false. */
    private void keepWaitingAddresses(DamagedRows damaged) {
        Map<PoolListing, List<ListingFinding>> waiting = new HashMap<>();
        rows.keySet().stream()
                .filter(pool -> pool.isOptedIn && shows(pool.kind()))
                .forEach(pool -> waiting.put(pool, pool.scanWaiting()));
        Set<String> unshown = damaged.unshown(holders(waiting));
        rows.forEach((pool, ofPool) -> {
            Map<String, ListingFinding> kept = new LinkedHashMap<>();
            waiting.getOrDefault(pool, List.of()).stream()
                    .filter(finding -> unshown.contains(finding.getIp()))
                    .forEach(finding -> kept.put(finding.getIp(), finding));
            listed.getOrDefault(pool, List.of()).forEach(entry -> kept.remove(entry.getIp()));
            ofPool.removeIf(row -> kept.containsKey(row.finding().getIp()));
            kept.values()
                    .forEach(finding -> ofPool.add(new ListingRow(
                            pool.pool.id(), Result.DOUBTFUL, finding.getSubscriberId(), finding, false)));
        });
    }

    /**
     * Adds the other addresses that unfinished ones could be, because a false Stop or a restore may have ended the lease of such a
     * row. An address that is leased at another BNG is protected already.
     */
    private void keepPossibleAddresses(
            DamagedRows damaged, Collection<AddressFragment> fragments, Predicate<ListingFinding> isPossible) {
        Map<PoolListing, Set<String>> possible = new HashMap<>();
        int count = 0;
        for (AddressFragment fragment : fragments) {
            for (PoolListing pool : rows.keySet()) {
                for (Prefix unit : damaged.unitsOf(fragment, pool.pool, POSSIBLE_MAX + 1)) {
                    count += possible.computeIfAbsent(pool, first -> new LinkedHashSet<>())
                                    .add(text(unit))
                            ? 1
                            : 0;
                }
            }
            if (count > POSSIBLE_MAX) {
                doubtsOfText.add("Line " + (fragment.line() + 1)
                        + " of the session table shows too little of its address: "
                        + TerminalText.quote(fragment.text()) + ". Widen the BNG's terminal, or select fewer columns.");
                return;
            }
        }
        rows.forEach((pool, ofPool) -> {
            Set<String> ips = possible.get(pool);
            if (ips != null) {
                ofPool.forEach(row -> ips.remove(row.finding().getIp()));
                pool.send(Action.COMPARE, ips.stream().map(ip -> entry(ip, "")).toList()).stream()
                        .filter(isPossible)
                        .forEach(finding ->
                                ofPool.add(new ListingRow(pool.pool.id(), Result.DOUBTFUL, "", finding, false)));
            }
        });
    }

    private static String text(Prefix unit) {
        return unit.isAddress() ? unit.address() : unit.toString();
    }

    /** Judges the pool's listed addresses, and returns the missing ones. */
    private List<ListingFinding> compare(PoolListing pool, SessionListing listing) {
        Map<String, List<String>> names = new LinkedHashMap<>();
        listing.unitsOf(pool.pool).forEach((unit, users) -> names.put(text(unit), users));
        Map<String, ListingEntry> entries = new LinkedHashMap<>();
        names.forEach((ip, users) -> entries.put(ip, entry(ip, users.isEmpty() ? "" : users.get(0))));
        List<ListingRow> ofPool = new ArrayList<>();
        for (ListingFinding finding : pool.compare(List.copyOf(entries.values()))) {
            List<String> users = names.getOrDefault(finding.getIp(), List.of());
            Result result = users.size() > 1
                    ? Result.CONFLICT
                    : finding.getReplacedSessionId().isEmpty() ? Result.valueOf(finding.getVerdict()) : Result.REPLACED;
            if (users.size() > 1 && UserNames.areRelated(finding.getSubscriberId(), users.get(0))) {
                // The lease protects the holder's session, so the mark has to stand for the other one.
                entries.put(finding.getIp(), entry(finding.getIp(), users.get(1)));
            }
            ofPool.add(new ListingRow(pool.pool.id(), result, String.join(", ", users), finding, false));
            kinds.add(pool.kind());
        }
        listed.put(pool, List.copyOf(entries.values()));
        rows.put(pool, ofPool);
        Collection<ListingFinding> known = pool.scan();
        for (ListingFinding finding : known) {
            boolean isListed = names.containsKey(finding.getIp());
            uses.add(new Use(Line.of(finding), pool.kind(), isListed));
            listedOverdue += isListed && is(finding, Verdict.OVERDUE) ? 1 : 0;
            listedActive += isListed && (is(finding, Verdict.ON_TIME) || is(finding, Verdict.REPORTED_SINCE)) ? 1 : 0;
            if (isListed && !finding.getSessionId().isEmpty()) {
                listedSessions.add(new Session(Line.of(finding), finding.getSessionId()));
            }
        }
        return known.stream()
                .filter(finding -> !names.containsKey(finding.getIp()))
                .toList();
    }

    private static ListingEntry entry(String ip, String user) {
        return ListingEntry.newBuilder().setIp(ip).setSubscriberId(user).build();
    }

    private boolean covers(PoolListing pool) {
        return covers(pool.kind()) && !omitted.contains(pool);
    }

    /** Returns the ids of the pools whose sessions stay only because the listing has none of their addresses. */
    public List<String> omittedPools() {
        return omitted.stream().map(pool -> pool.pool.id()).toList();
    }

    /** Returns the ids of the pools in which the BNG has addresses, according to Nexus or to the listing. */
    public Set<String> usedPools() {
        return rows().stream().map(ListingRow::poolId).collect(Collectors.toSet());
    }

    private boolean covers(RadiusAttribute kind) {
        return isEmpty ? !isEmptyTable() : kinds.contains(kind);
    }

    /** Every listing can show IPv4 addresses, so an idle BNG is opted in for them before its first login. */
    boolean shows(RadiusAttribute kind) {
        return covers(kind) || (isEmptyTable() && kind == RadiusAttribute.FRAMED_IP_ADDRESS);
    }

    /** An idle BNG sends empty tables, but so may a broken command. Such a table therefore ends no session. */
    private boolean isEmptyTable() {
        return isEmpty && periodSeconds != 0 && !isForced;
    }

    /** True if the listing lacks an address of these rows whose session is reporting. */
    private static boolean lacksReportingSession(List<ListingRow> ofPool) {
        return ofPool.stream()
                .anyMatch(row -> is(row.finding(), Verdict.ON_TIME) || is(row.finding(), Verdict.REPORTED_SINCE));
    }

    /** A session whose accounting has never contained its address may not have negotiated it, so a listing need not show it. */
    private static boolean isUnaddressed(ListingFinding finding) {
        return !finding.getReported() && is(finding, Verdict.ON_TIME);
    }

    private static boolean isReporting(ListingFinding finding) {
        return finding.getReported() && (is(finding, Verdict.ON_TIME) || is(finding, Verdict.REPORTED_SINCE));
    }

    /** A running session may take its address or prefix at any time, and few listings show its routes. */
    private Result judgeMissing(PoolListing pool, ListingFinding finding) {
        if (!covers(pool)) {
            return Result.NOT_COVERED;
        }
        Line line = Line.of(finding);
        boolean mayBeUnused =
                !finding.getReported() && pool.pool.addresses().first().family() == Family.IPV6;
        boolean mayBeOnline = Stream.of(RadiusAttribute.values())
                .filter(kind -> kind != pool.kind())
                .anyMatch(kind -> covers(kind)
                        ? uses.contains(new Use(line, kind, true))
                        : mayBeUnused && uses.contains(new Use(line, kind, false)));
        if (isUnaddressed(finding)
                || (line.key != 0 && mayBeOnline)
                || listedSessions.contains(new Session(line, finding.getSessionId()))) {
            return Result.UNUSED;
        }
        return is(finding, Verdict.RECENT) ? Result.RECENT : Result.ONLY_NEXUS;
    }

    private static boolean is(ListingFinding finding, Verdict verdict) {
        return finding.getVerdict().equals(verdict.name());
    }

    public List<ListingRow> rows() {
        return rows.values().stream().flatMap(List::stream).toList();
    }

    /**
     * Returns the signs that the listing is cut short, as sentences.
     *
     * @param namesakeLeases if the BNG's name may mean several routers, the leases of the smallest one; otherwise 0
     */
    public List<String> doubts(Set<String> learningPools, long namesakeLeases) {
        List<ListingFinding> missing = rows().stream()
                .filter(row -> row.result() == Result.ONLY_NEXUS)
                .map(ListingRow::finding)
                .toList();
        long since = missing.stream()
                .filter(finding -> is(finding, Verdict.REPORTED_SINCE))
                .count();
        long onTime = unshownReporting
                + missing.stream()
                        .filter(finding -> is(finding, Verdict.ON_TIME))
                        .count();
        long shown = rows.keySet().stream()
                .mapToLong(pool -> listed.getOrDefault(pool, List.of()).size())
                .sum();
        List<String> doubts = new ArrayList<>();
        if (isEmpty
                && (!isEmptyTable()
                        || rows().stream().map(ListingRow::finding).anyMatch(ListingComparison::isReporting))) {
            doubts.add("The session table has no address of the pools.");
        }
        // After a restore or a crash, silent leases could have an opted-in BNG's tables refused for good. Its second
        // table makes up for a cut.
        boolean trustsLeases = periodSeconds == 0;
        doubts.addAll(doubtsOfText);
        if (since > 0) {
            doubts.add(
                    "The session table lacks " + Plurals.count(since, "session") + " that sent accounting afterwards.");
        }
        if (onTime > tolerated(shown)) {
            doubts.add(
                    "The session table lacks " + Plurals.count(onTime, "session") + " that sent accounting on time.");
        } else if (!unknownTitle.isEmpty() && onTime > shown * MISSING_PERCENT_MAX / 100) {
            doubts.add("The session table lacks " + Plurals.count(onTime, "session")
                    + " that sent accounting on time, and begins with what may be an error message: " + unknownTitle
                    + ".");
        } else if (namesakeLeases != 0 && onTime > 0 && unlistedCount() >= namesakeLeases) {
            doubts.add(
                    "The BNG's packets come from several source addresses, and the session table may lack all sessions of one."
                            + " If these are different routers, name each by its source address in `nexus bng list`.");
        } else if (trustsLeases && missing.size() > Math.max(MISSING_TOLERATED, shown) && !isAccountingIntact()) {
            doubts.add("The session table lacks more of the BNG's addresses than it shows.");
        }
        rows.forEach((pool, ofPool) -> {
            long shortfall = shortfall(ofPool);
            if (trustsLeases
                    && learningPools.contains(pool.pool.id())
                    && shortfall
                            > tolerated(listed.getOrDefault(pool, List.of()).size())) {
                doubts.add("The session table is " + Plurals.count(shortfall, "session")
                        + " short of what the learning pool " + pool.pool.id() + " has for this BNG.");
            }
        });
        return doubts;
    }

    private long unlistedCount() {
        return uses.stream().filter(use -> !use.isListed).count();
    }

    /**
     * Returns whether the listed sessions are reporting. The silence of the missing ones then shows that they have ended, however many
     * they are, as after a crash of the BNG.
     */
    private boolean isAccountingIntact() {
        return listedActive > 0 && listedOverdue <= listedActive * MISSING_PERCENT_MAX / 100;
    }

    private static long tolerated(long shown) {
        return Math.min(shown, Math.max(MISSING_TOLERATED, shown * MISSING_PERCENT_MAX / 100));
    }

    /** Sessions have come and gone since a backup, so only their number can show that a listing is cut short. */
    private static long shortfall(List<ListingRow> ofPool) {
        return ofPool.stream()
                .mapToLong(row -> switch (row.result()) {
                    case ONLY_NEXUS -> 1;
                    // A new user on the address of one of the BNG's sessions leaves the number as it is.
                    case ONLY_BNG, PROTECTED, CONFLICT ->
                        row.finding().getSessionId().isEmpty() ? -1 : 0;
                    // This newcomer was only_bng until its report.
                    case AGREED -> row.finding().getBeganAfterLoss() ? -1 : 0;
                    default -> 0;
                })
                .sum();
    }

    /**
     * Sends the agreeing addresses too, because a lease can end if its next reports are lost, and the doubtful ones, so that their waits begin again.
     *
     * @param mayOptIn the listing is accepted as complete. A BNG whose command never gives such a listing would only stall its pools
     */
    public void protect(boolean mayOptIn) {
        rows.forEach((pool, ofPool) -> {
            pool.protect(listed.getOrDefault(pool, List.of()), mayOptIn ? periodSeconds : 0);
            pool.send(
                    Action.PROTECT,
                    ofPool.stream()
                            .filter(row -> row.result() == Result.DOUBTFUL)
                            .map(ListingRow::entry)
                            .toList());
            ofPool.replaceAll(
                    row -> row.with(row.result(), row.result() == Result.ONLY_BNG || row.result() == Result.CONFLICT));
        });
    }

    /** Ends the missing sessions, and counts the table of an opted-in BNG. The learning ends first, because a pool would wait on for a BNG that loses its last session. */
    public void complete(Set<String> learningPools) {
        rows.forEach((pool, ofPool) -> {
            boolean isShown = shows(pool.kind()) && !omitted.contains(pool);
            boolean isTable = periodSeconds != 0 && (isShown || (pool.isOptedIn && !lacksReportingSession(ofPool)));
            if ((covers(pool) || isTable) && learningPools.contains(pool.pool.id())) {
                pool.send(Action.STOP_AWAITING, isShown ? periodSeconds : 0);
            }
            end(pool, ofPool, Result.ONLY_NEXUS, Action.END_MISSING);
            end(pool, ofPool, Result.REPLACED, Action.END_REPLACED);
            if (isTable) {
                pool.send(Action.COUNT_TABLE, isShown ? periodSeconds : 0);
            } else if (periodSeconds != 0 && pool.isOptedIn) {
                pool.send(Action.SKIP_TABLE, 0);
            }
        });
    }

    private static void end(PoolListing pool, List<ListingRow> ofPool, Result result, Action action) {
        List<ListingEntry> entries = ofPool.stream()
                .filter(row -> row.result() == result)
                .map(ListingRow::entry)
                .toList();
        Set<String> ended = pool.send(action, entries).stream()
                .filter(finding -> is(finding, Verdict.ENDED))
                .map(ListingFinding::getIp)
                .collect(Collectors.toSet());
        ofPool.replaceAll(row -> row.result() != result
                ? row
                : ended.contains(row.finding().getIp()) ? row.with(result, true) : row.with(Result.RECENT, false));
    }
}
