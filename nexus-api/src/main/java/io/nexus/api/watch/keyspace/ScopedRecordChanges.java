package io.nexus.api.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.mapping.RecordJson;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.record.RecordKind;
import io.nexus.api.service.record.RecordService;
import io.nexus.api.service.record.ScopedRecords;
import io.nexus.crdt.records.Revision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The record changes that a watcher with a limited scope may see. The scope of a session or device depends on its
 * subscriber's record, which is on disk, so each batch is filtered by a {@link DifferenceReader}.
 *
 * <p>The underlying source has paths of the form {@code [id, kind]}, where the kind is the name of a {@link RecordKind}.
 */
final class ScopedRecordChanges implements ChangeSource {
    private static final int DEVICES_PER_READ = 1_024;

    private final ChangeSource source;
    private final ScopedRecords records;
    private final Scope scope;
    private final boolean watchesDevices;

    private ScopedRecordChanges(RecordChanges changes, Records records, Scope scope, RecordKind dependent) {
        this.records = new ScopedRecords(records, scope);
        this.scope = scope;
        this.watchesDevices = dependent == RecordKind.DEVICE;
        this.source = changes.of(key -> {
            RecordKind kind = dependent.id(key) != null ? dependent : RecordKind.SUBSCRIBER;
            String id = kind.id(key);
            return id == null ? null : List.of(id, kind.name());
        });
    }

    static ChangeSource ofSubscribers(RecordChanges changes, Records records, Scope scope) {
        return new ScopedRecordChanges(changes, records, scope, RecordKind.SESSION);
    }

    static ChangeSource ofDevices(RecordChanges changes, Records records, Scope scope) {
        return new ScopedRecordChanges(changes, records, scope, RecordKind.DEVICE);
    }

    @Override
    public String position() {
        return source.position();
    }

    @Override
    public ReadResult read(String after, int max) {
        if (!scope.allowsAnyIsp()) {
            return new Changes(List.of(), position());
        }
        ReadResult result = source.read(after, max);
        if (result instanceof Differs differs) {
            // A difference lacks the previous values, so it does not show which removed records were in scope.
            differs.reader().close();
            return new Lost("This node does not have the record changes after the resume token.");
        }
        if (!(result instanceof Changes batch) || batch.changes().isEmpty()) {
            return result;
        }
        // No index lists a subscriber's devices, and they may have been deleted by the time the batch is filtered.
        if (watchesDevices && batch.changes().stream().anyMatch(this::leavesScope)) {
            return new ScopeChanged("A subscriber and its devices have left the scope of this credential.");
        }
        return new Differs(new FilteringReader(batch));
    }

    @Override
    public void addWakeCallback(Runnable callback) {
        source.addWakeCallback(callback);
    }

    @Override
    public void removeWakeCallback(Runnable callback) {
        source.removeWakeCallback(callback);
    }

    private static boolean isOfSubscriber(KeyChange change) {
        return change.path().get(1).equals(RecordKind.SUBSCRIBER.name());
    }

    private boolean entersScope(KeyChange change) {
        return isOfSubscriber(change) && hasIsp(change.json()) && !hasIsp(change.previous());
    }

    private boolean leavesScope(KeyChange change) {
        return isOfSubscriber(change) && !hasIsp(change.json()) && hasIsp(change.previous());
    }

    private boolean hasIsp(@Nullable JsonNode subscriber) {
        return subscriber != null
                && scope.allowsIsp(subscriber.path(ScopedRecords.ISP_ID).asText());
    }

    /** A session appears and disappears together with its subscriber's record. */
    private List<KeyChange> subscriberChanges(List<KeyChange> batch) {
        List<KeyChange> visible = new ArrayList<>();
        for (KeyChange change : batch) {
            String id = change.path().get(0);
            List<String> sessionPath = List.of(id, RecordSubtrees.SESSION);
            if (isOfSubscriber(change)) {
                addVisible(visible, List.of(id, RecordSubtrees.CONFIG), change, this::hasIsp);
            } else {
                addVisible(visible, sessionPath, change, session -> records.hasSubscriber(id));
            }
            Revision session = entersScope(change) ? records.get(RecordKind.SESSION, id) : null;
            if (session != null || leavesScope(change)) {
                visible.add(new KeyChange(
                        sessionPath, session == null ? null : RecordJson.of(RecordService.view(session)), null));
            }
        }
        return visible;
    }

    private List<KeyChange> deviceChanges(List<KeyChange> batch) {
        List<KeyChange> visible = new ArrayList<>();
        Set<String> newSubscribers = new HashSet<>();
        for (KeyChange change : batch) {
            if (!isOfSubscriber(change)) {
                addVisible(
                        visible,
                        change.path().subList(0, 1),
                        change,
                        device -> records.hasSubscriber(
                                device.path(ScopedRecords.SUBSCRIBER_ID).asText()));
            } else if (entersScope(change)) {
                newSubscribers.add(change.path().get(0));
            }
        }
        if (!newSubscribers.isEmpty()) {
            addDevicesOf(newSubscribers, visible);
        }
        return visible;
    }

    private void addDevicesOf(Set<String> subscribers, List<KeyChange> visible) {
        String after = "";
        List<Revision> page;
        do {
            page = records.list(RecordKind.DEVICE, "", after, DEVICES_PER_READ);
            for (Revision revision : page) {
                RecordService.View device = RecordService.view(revision);
                if (device.fields().get(ScopedRecords.SUBSCRIBER_ID) instanceof String id && subscribers.contains(id)) {
                    visible.add(new KeyChange(List.of(device.id()), RecordJson.of(device), null));
                }
                after = device.id();
            }
        } while (page.size() == DEVICES_PER_READ);
    }

    /** Adds the change without its values outside the scope, so that a record that leaves the scope looks deleted. */
    private static void addVisible(
            List<KeyChange> visible, List<String> path, KeyChange change, Predicate<JsonNode> isInScope) {
        JsonNode current = Optional.ofNullable(change.json()).filter(isInScope).orElse(null);
        JsonNode previous =
                Optional.ofNullable(change.previous()).filter(isInScope).orElse(null);
        if (current != null || previous != null) {
            visible.add(new KeyChange(path, current, previous));
        }
    }

    /** Returns the visible changes of one batch, and then the empty page that ends a reader. */
    private final class FilteringReader implements DifferenceReader {
        private Changes unread;

        FilteringReader(Changes batch) {
            this.unread = batch;
        }

        @Override
        public Changes next() {
            List<KeyChange> batch = unread.changes();
            unread = new Changes(List.of(), unread.next());
            return new Changes(watchesDevices ? deviceChanges(batch) : subscriberChanges(batch), unread.next());
        }

        @Override
        public void close() {
            // The reader holds no resources.
        }
    }
}
