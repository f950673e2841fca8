package io.nexus.server.service.events;

import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.Refusal;
import io.nexus.cluster.peer.v1.CallerLimits;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's latest refusals in memory, and counts the repeats of each. Thread-safe; requests reach it only through
 * the {@link RefusalQueue}.
 *
 * <p>A limited credential sees the refusals of callers with the same limits. It also sees those in its own pools, but
 * without the message, which may name other pools, and without the subscribers of {@linkplain Scope#allowsRealm foreign
 * realms}, whom a shared BNG may have sent there. It never sees the id of a pool outside its scope.
 */
public final class RefusalTable {
    static final int CAPACITY = 4_096;
    private static final Duration RETENTION = Duration.ofDays(7);

    private final RefusalQueue queue;
    private final PoolDirectory pools;
    private final CatalogueDirectory catalogue;
    private final InstantSource clock;
    /** In the order of the latest repeat. */
    private final Map<Key, Row> rows = new LinkedHashMap<>();

    /** A pool or pool group. The instance separates it from a later one with the same id, which may be another tenant's. */
    private record Target(String id, String space, boolean isGroup, int instance) {}

    /** @param target null if the id is unknown or outside the caller's scope */
    private record Key(
            String subscriber,
            String bng,
            String poolId,
            String reason,
            CallerLimits caller,
            @Nullable Target target) {}

    private record Row(Key key, RefusedRequest latest, long firstMillis, long lastMillis, long count) {
        Object tenant() {
            return key.caller.equals(CallerLimits.getDefaultInstance()) && key.target != null
                    ? key.target.space
                    : key.caller;
        }

        Object topic() {
            return List.of(key.target == null ? "" : key.poolId, key.reason);
        }
    }

    public RefusalTable(RefusalQueue queue, PoolDirectory pools, CatalogueDirectory catalogue, InstantSource clock) {
        this.queue = queue;
        this.pools = pools;
        this.catalogue = catalogue;
        this.clock = clock;
    }

    /** Moves the queued refusals into the table, with the current time. Call it several times a second. */
    synchronized void update() {
        long now = clock.millis();
        queue.drain(request -> add(request, now));
        Iterator<Row> oldestFirst = rows.values().iterator();
        while (oldestFirst.hasNext() && oldestFirst.next().lastMillis < now - RETENTION.toMillis()) {
            oldestFirst.remove();
        }
        FairShare.trim(rows, CAPACITY, Row::tenant, Row::topic);
    }

    private void add(RefusedRequest request, long now) {
        Scope caller = request.caller();
        Predicate<String> isAllowed = id -> caller != null && caller.allowsTarget(id);
        IspEntry isp = request.poolId().isEmpty() ? catalogue.ispOfRealm(request.realm()) : null;
        String poolId = isp == null
                ? request.poolId()
                : isp.spec().pools().stream().filter(isAllowed).findFirst().orElse("");
        Key key = new Key(
                request.subscriber(),
                request.bngNames().get(0),
                poolId,
                request.reason(),
                JournalQueries.limitsOf(caller == null ? Scope.ALL : caller),
                isAllowed.test(poolId) ? target(poolId) : null);
        Row before = rows.remove(key);
        rows.put(
                key,
                before == null
                        ? new Row(key, request, now, now, 1)
                        : new Row(key, request, before.firstMillis, now, before.count + 1));
    }

    private @Nullable Target target(String id) {
        GroupEntry group = catalogue.group(id);
        if (group != null) {
            return new Target(id, group.space(), true, group.instance());
        }
        PoolEntry pool = pools.byId(id);
        return pool == null ? null : new Target(id, pool.spec().space(), false, pool.instance());
    }

    /** Returns the newest matches. There is one more than the largest limit, so the caller can tell that it truncates. */
    List<Refusal> read(ListRefusalsRequest query, Scope reader) {
        List<Row> newestFirst;
        synchronized (this) {
            update();
            newestFirst = new ArrayList<>(rows.values());
        }
        Collections.reverse(newestFirst);
        CallerLimits limits = JournalQueries.limitsOf(reader);
        Predicate<Row> isOwn = row -> reader.isUnlimited() || row.key.caller.equals(limits);
        Map<Target, Boolean> allowed = new HashMap<>();
        Predicate<Row> isInOwnPool = row -> row.key.target != null
                && allowed.computeIfAbsent(
                        row.key.target, target -> target.equals(target(target.id)) && reader.allowsTarget(target.id))
                && isOwnLogin(row.latest, reader)
                && reader.allowsRealm(Ids.realm(row.key.subscriber));
        return newestFirst.stream()
                .filter(matcher(query))
                .filter(isOwn.or(isInOwnPool))
                .limit(JournalQueries.LIMIT_MAX + 1)
                .map(row -> row.key.poolId.isEmpty() || reader.allowsTarget(row.key.poolId)
                        ? refusal(row, isOwn.test(row))
                        : refusal(row, false).toBuilder()
                                .clearPoolId()
                                .clearIsGroup()
                                .build())
                .toList();
    }

    /** A login for another tenant's pools reaches the reader's pool if its static address lies there. */
    private static boolean isOwnLogin(RefusedRequest request, Scope reader) {
        boolean mayBeForOwnPool = request.loginPoolIds().isEmpty()
                || request.loginPoolIds().stream().anyMatch(reader::allowsTarget);
        return mayBeForOwnPool ? reader.allowsRealm(request.realm()) : reader.isOwnRealm(request.realm());
    }

    private Predicate<Row> matcher(ListRefusalsRequest query) {
        long since = JournalQueries.startMillis(query.getSinceSeconds(), clock);
        List<String> spellings = Ids.spellings(query.getSubscriber());
        Set<String> poolIds = new HashSet<>(JournalQueries.withMembers(query.getPool(), catalogue));
        catalogue.groups().stream()
                .filter(group -> group.pools().contains(query.getPool()))
                .forEach(group -> poolIds.add(group.id()));
        return row -> row.lastMillis >= since
                && (query.getSubscriber().isEmpty()
                        || spellings.contains(row.key.subscriber)
                        || isUserName(query.getSubscriber(), row.key.subscriber)
                        || !Collections.disjoint(spellings, row.latest.aliases()))
                && (query.getBng().isEmpty() || row.latest.bngNames().contains(query.getBng()))
                && (query.getPool().isEmpty() || poolIds.contains(row.key.poolId));
    }

    /** Ignores case, and the realm if the text has none: {@code jane} is the user name of {@code Jane@isp.example}. */
    private static boolean isUserName(String text, String subscriber) {
        return subscriber.regionMatches(true, 0, text, 0, text.length())
                && (subscriber.length() == text.length() || subscriber.lastIndexOf('@') == text.length());
    }

    private static Refusal refusal(Row row, boolean showsMessage) {
        return Refusal.newBuilder()
                .setFirstAtMs(row.firstMillis)
                .setLastAtMs(row.lastMillis)
                .setCount(row.count)
                .setSubscriberId(row.key.subscriber)
                .setBng(row.key.bng)
                .setPoolId(row.key.poolId)
                .setIsGroup(row.key.target != null && row.key.target.isGroup)
                .setReason(row.key.reason)
                .setMessage(showsMessage ? row.latest.message() : "")
                .build();
    }
}
