package io.nexus.server.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.RecordStore;
import io.nexus.crdt.records.Revision;
import io.nexus.server.mapping.RecordJson;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.record.ScopedRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys {@code /nexus/subscribers/{id}/config}, {@code /nexus/subscribers/{id}/session} and {@code
 * /nexus/devices/{id}}, read from the local records.
 */
public final class RecordSubtrees {
    private static final String CONFIG = "config";
    private static final String SESSION = "session";

    private RecordSubtrees() {}

    /**
     * Creates the subtrees. Call it once per node, before the records change.
     *
     * @param join as for {@link RecordService}
     */
    public static List<Subtree> of(Records records, UnaryOperator<RecordService.View> join) {
        long run = UUID.randomUUID().getMostSignificantBits();
        RecordChanges changes = new RecordChanges(records, Long.toUnsignedString(run, Character.MAX_RADIX));
        return List.of(new Subscribers(records, join, changes, Scope.ALL), new Devices(records, changes, Scope.ALL));
    }

    private static @Nullable JsonNode json(
            Records records, UnaryOperator<RecordService.View> join, Scope scope, RecordKind kind, String id) {
        Revision found = new ScopedRecords(records, scope).get(kind, id);
        if (found == null) {
            records.freshness().requireComplete();
            return null;
        }
        return RecordJson.of(join.apply(RecordService.view(found)));
    }

    private static List<Revision> page(Records records, Scope scope, RecordKind kind, String after, int max) {
        records.freshness().requireComplete();
        return new ScopedRecords(records, scope).list(kind, "", after, max);
    }

    private static String id(RecordKind kind, Revision revision) {
        return Objects.requireNonNull(kind.id(revision.key()));
    }

    private record Subscribers(
            Records records, UnaryOperator<RecordService.View> join, RecordChanges recordChanges, Scope scope)
            implements Subtree {
        @Override
        public Subtree within(Scope limited) {
            return new Subscribers(records, join, recordChanges, limited);
        }

        @Override
        public String name() {
            return "subscribers";
        }

        @Override
        public ReadPosition asOf() {
            return ReadPosition.of(records);
        }

        @Override
        public Value get(List<String> path) {
            RecordKind kind = path.size() == 2 ? kind(path.get(1)) : null;
            return new Value(kind == null ? null : json(records, join, scope, kind, path.get(0)), Set.of());
        }

        @Override
        public boolean includesSessionRecords(List<String> path) {
            return scope.isUnlimited() && (path.size() < 2 || path.get(1).equals(SESSION));
        }

        private static @Nullable RecordKind kind(String leaf) {
            return switch (leaf) {
                case CONFIG -> RecordKind.SUBSCRIBER;
                case SESSION -> RecordKind.SESSION;
                default -> null;
            };
        }

        @Override
        public Page list(List<String> path, String after, int max) {
            if (path.isEmpty()) {
                return ids(after, max);
            }
            List<Child> leaves = new ArrayList<>();
            for (String leaf : path.size() == 1 ? List.of(CONFIG, SESSION) : List.<String>of()) {
                JsonNode json = json(records, join, scope, Objects.requireNonNull(kind(leaf)), path.get(0));
                if (json != null) {
                    leaves.add(Child.leaf(leaf, json));
                }
            }
            return new Page(leaves, null, Set.of());
        }

        private Page ids(String after, int max) {
            SortedSet<String> ids = new TreeSet<>(RecordStore.KEY_ORDER);
            for (RecordKind kind : List.of(RecordKind.SUBSCRIBER, RecordKind.SESSION)) {
                page(records, scope, kind, after, max + 1).forEach(revision -> ids.add(id(kind, revision)));
            }
            List<String> first = ids.stream().limit(max).toList();
            String next = ids.size() > max ? first.get(max - 1) : null;
            return new Page(first.stream().map(Child::directory).toList(), next, Set.of());
        }

        @Override
        public ChangeSource changes() {
            if (!scope.isUnlimited()) {
                return new ScopedRecordChanges(
                        recordChanges.of(key -> {
                            String id = RecordKind.SUBSCRIBER.id(key);
                            return id == null ? null : List.of(id, CONFIG);
                        }),
                        scope);
            }
            return recordChanges.of(key -> {
                String config = RecordKind.SUBSCRIBER.id(key);
                String session = RecordKind.SESSION.id(key);
                return config != null ? List.of(config, CONFIG) : session != null ? List.of(session, SESSION) : null;
            });
        }
    }

    private record Devices(Records records, RecordChanges recordChanges, Scope scope) implements Subtree {
        @Override
        public Subtree within(Scope limited) {
            return new Devices(records, recordChanges, limited);
        }

        @Override
        public String name() {
            return "devices";
        }

        @Override
        public ReadPosition asOf() {
            return ReadPosition.of(records);
        }

        @Override
        public Value get(List<String> path) {
            return new Value(
                    path.size() == 1
                            ? json(records, UnaryOperator.identity(), scope, RecordKind.DEVICE, path.get(0))
                            : null,
                    Set.of());
        }

        @Override
        public Page list(List<String> path, String after, int max) {
            if (!path.isEmpty()) {
                return new Page(List.of(), null, Set.of());
            }
            List<Revision> found = page(records, scope, RecordKind.DEVICE, after, max + 1);
            List<Child> children = found.stream()
                    .limit(max)
                    .map(revision ->
                            Child.leaf(id(RecordKind.DEVICE, revision), RecordJson.of(RecordService.view(revision))))
                    .toList();
            String next = found.size() > max ? children.get(max - 1).name() : null;
            return new Page(children, next, Set.of());
        }

        @Override
        public ChangeSource changes() {
            if (!scope.isUnlimited()) {
                return new ScopedRecordChanges(recordChanges.of(key -> null), scope); // No device is in scope.
            }
            return recordChanges.of(key -> {
                String id = RecordKind.DEVICE.id(key);
                return id == null ? null : List.of(id);
            });
        }
    }
}
