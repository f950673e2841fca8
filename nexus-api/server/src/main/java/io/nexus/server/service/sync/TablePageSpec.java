package io.nexus.server.service.sync;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.TablePage;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.model.UnplacedSessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A validated page of a session table, divided by segment. */
final class TablePageSpec {
    private final TablePage page;
    private final SyncToken token;
    private final int digest;
    private final Map<Integer, List<Reclaim>> sessions = new HashMap<>();
    private final List<Integer> pending = new ArrayList<>();
    private final List<Prefix> asked = new ArrayList<>();
    private final Map<String, PoolEntry> pools;
    private final PageResults results = new PageResults();
    private final List<UnplacedSessions.Range> outside = new ArrayList<>();
    private final UnplacedSessions unplaced;
    private final Set<String> spaces = new TreeSet<>();
    private long unplacedCount;
    private long served;

    /**
     * Throws a {@code ProblemException} for the first invalid field.
     *
     * @param all the caller's pools
     */
    TablePageSpec(TablePage page, String gateway, List<PoolEntry> all, CallContext context) {
        this.page = page;
        this.pools = all.stream().collect(Collectors.toMap(pool -> pool.spec().id(), pool -> pool));
        pools.values().forEach(pool -> spaces.add(pool.spec().space()));
        this.token = SyncToken.parse("table.token", page.getToken());
        requireAtMost("number", Integer.toUnsignedLong(page.getNumber()), SyncCommand.PAGES_MAX - 1);
        requireAtMost("sessions", page.getSessionsCount(), SyncCommand.PAGE_ENTRIES_MAX);
        requireAtMost("pending", page.getPendingCount(), SyncCommand.PAGE_ENTRIES_MAX);
        requireAtMost("asked", page.getAskedCount(), SyncCommand.ASKED_MAX);
        if (page.getAskedCount() > 0 && (page.getNumber() != 0 || !page.getLast())) {
            throw Problem.field(
                            "table.asked",
                            "An answer is one page, with the number 0 and last set. Send the whole table if it needs more.")
                    .exception();
        }
        each("sessions", page.getSessionsList(), session -> add(session, gateway, context));
        each("pending", page.getPendingList(), subscriber -> keep(RequestValidator.subscriber(subscriber)));
        each("asked", page.getAskedList(), ip -> asked.add(RequestValidator.address(ip)));
        this.digest = Arrays.hashCode(page.toByteArray());
        this.unplaced = new UnplacedSessions(unplacedCount, served, outside);
    }

    private static void requireAtMost(String field, long value, int max) {
        if (value > max) {
            throw Problem.field("table." + field, "The limit is %d, but the page has %d.", max, value)
                    .exception();
        }
    }

    private static <T> void each(String field, List<T> values, Consumer<T> action) {
        for (int i = 0; i < values.size(); i++) {
            try {
                action.accept(values.get(i));
            } catch (ProblemException e) {
                Problem problem = Problems.of(e);
                throw problem.reason() == Reason.INVALID_FIELD
                        ? Problem.field("table." + field + "[" + i + "]", "%s", problem.message())
                                .exception()
                        : e;
            }
        }
    }

    /** An offer, or an address outside the caller's pools, only keeps its subscriber's claims. A wrong pool id then frees nothing. */
    private void add(Allocation session, String gateway, CallContext context) {
        Identity holder = RequestValidator.identity(session.getSubscriberId(), session.getDuid(), session.getIaid());
        Prefix address = RequestValidator.address(session.getIp());
        PoolEntry pool = pools.get(session.getPoolId());
        boolean namesKnownPool = pool != null;
        String space = "";
        if (pool == null
                || !pool.spec().contains(address)) { // the id may be that of a pool group, or of a pool that was split
            GroupEntry group = context.resolver().localGroup(RequestValidator.pool("pool_id", session.getPoolId()));
            namesKnownPool |= group != null;
            space = pool != null ? pool.spec().space() : group != null ? group.space() : session.getSpace();
            pool = space.isEmpty() ? null : context.directory().containing(space, address);
        }
        if (session.getState().equalsIgnoreCase("OFFERED")) {
            leaveUnplaced(session, holder, PageResults.Reason.OFFERED, false);
            return;
        } else if (pool == null) {
            List<String> possible = possibleSpaces(space, context);
            possible.forEach(each -> outside.add(new UnplacedSessions.Range(each, address)));
            boolean wasServed = namesKnownPool
                    || session.getGeneration() != 0
                    || possible.stream()
                            .anyMatch(each -> !context.directory()
                                    .everOverlapping(each, address)
                                    .isEmpty());
            leaveUnplaced(session, holder, PageResults.Reason.NO_POOL, wasServed);
            return;
        } else if (!context.scope().allowsRealm(Ids.realm(holder.subscriber()))) {
            leaveUnplaced(session, holder, PageResults.Reason.FOREIGN_REALM, true);
            return;
        }
        results.sent(session, pool.segment());
        Command.Allocate use = new Command.Allocate(
                pool.instance(),
                holder,
                RequestValidator.mac(session.getMac()),
                RequestValidator.unit(session.getIp(), pool.spec()),
                RequestValidator.type(session.getAllocType()),
                0,
                RequestValidator.attachment(gateway, session.getCircuitId()));
        sessions.computeIfAbsent(pool.segment(), segment -> new ArrayList<>())
                .add(new Reclaim(
                        use,
                        RequestValidator.generation(session.getGeneration()),
                        Math.max(0, session.getLastRenewed())));
    }

    /**
     * Returns the address spaces in which a session outside all pools may lie. A tenant must not delay the new pools of
     * another address space, so a space that its credential does not reach does not count.
     */
    private List<String> possibleSpaces(String stated, CallContext context) {
        if (stated.isEmpty()) {
            return spaces.stream().limit(UnplacedSessions.RANGES_MAX).toList();
        }
        boolean isReached = spaces.contains(stated) || context.scope().allowsPool("", stated);
        return isReached && Ids.spaceProblem(stated) == null ? List.of(stated) : List.of();
    }

    private void leaveUnplaced(Allocation session, Identity holder, PageResults.Reason reason, boolean wasServed) {
        keep(holder.subscriber());
        results.unplaced(session, reason);
        unplacedCount++;
        served += wasServed ? 1 : 0;
    }

    PageResults results() {
        return results;
    }

    private void keep(String subscriber) {
        Ids.spellings(subscriber).forEach(spelling -> pending.add(spelling.hashCode()));
    }

    /** Returns the segment's part; null if the segment did not answer when the BNG got the token. */
    SyncCommand.@Nullable Page partOf(int segment) {
        TableToken own = token.segments().get(segment);
        return own == null
                ? null
                : new SyncCommand.Page(
                        own,
                        token.table(),
                        page.getNumber(),
                        page.getLast(),
                        digest,
                        sessions.getOrDefault(segment, List.of()),
                        pending,
                        asked,
                        new SyncCommand.Outside(unplaced, revisionsIn(segment)));
    }

    private Map<Integer, Integer> revisionsIn(int segment) {
        return unplaced.ranges().isEmpty()
                ? Map.of()
                : pools.values().stream()
                        .filter(pool -> pool.segment() == segment)
                        .collect(Collectors.toMap(PoolEntry::instance, PoolEntry::revision));
    }
}
