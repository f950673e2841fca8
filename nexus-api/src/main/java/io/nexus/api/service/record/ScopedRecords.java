package io.nexus.api.service.record;

import io.nexus.api.error.Problem;
import io.nexus.api.replication.records.Records;
import io.nexus.api.service.access.Scope;
import io.nexus.crdt.records.Revision;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a scope. A subscriber record is in scope if the credential names the ISP in its {@code isp_id}. A
 * session or device is in scope if its subscriber's record is. Thread-safe; blocks on disk.
 */
public final class ScopedRecords {
    public static final String ISP_ID = "isp_id";
    public static final String SUBSCRIBER_ID = "subscriber_id";
    private static final int SCAN_BATCH = 1_024;

    private final Records records;
    private final Scope scope;

    public ScopedRecords(Records records, Scope scope) {
        this.records = records;
        this.scope = scope;
    }

    /** Returns the record, or null if it does not exist or is outside the scope. */
    public @Nullable Revision get(RecordKind kind, String id) {
        Revision found = records.get(kind.key(id));
        return found != null && allows(found) ? found : null;
    }

    /**
     * Returns up to {@code max} records in id order. A short result means that none follow, so a limited scope may read
     * all records with the prefix.
     *
     * @param after the id after which the result starts; empty to start at the first record
     */
    public List<Revision> list(RecordKind kind, String prefix, String after, int max) {
        String from = after.isEmpty() ? "" : kind.key(after);
        if (scope.isUnlimited()) {
            return records.list(kind.key(prefix), from, max);
        }
        List<Revision> found = new ArrayList<>();
        while (scope.allowsAnyIsp() && found.size() < max) {
            List<Revision> batch = records.list(kind.key(prefix), from, SCAN_BATCH);
            batch.stream().filter(this::allows).limit(max - found.size()).forEach(found::add);
            if (batch.size() < SCAN_BATCH) {
                break;
            }
            from = batch.get(SCAN_BATCH - 1).key();
        }
        return found;
    }

    /** Returns whether the subscriber has a record in a limited scope. */
    public boolean hasSubscriber(String subscriberId) {
        return get(RecordKind.SUBSCRIBER, subscriberId) != null;
    }

    /**
     * Throws PERMISSION_DENIED unless the record is in scope both before and after a write.
     *
     * @param before null if the record does not exist
     * @param fields the new fields, or null for a deletion
     */
    void requireWritable(RecordKind kind, String id, @Nullable Revision before, @Nullable Map<String, Object> fields) {
        if (scope.isUnlimited()) {
            return;
        }
        records.freshness().requireComplete(); // An incomplete replica may lack another ISP's record with this id.
        if ((before != null && !allows(before)) || (fields != null && !allows(kind, id, fields))) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "The %s record %s is outside the scope of this credential. Before and after a write, %s must name one of the credential's ISPs.",
                            kind.displayName(),
                            id,
                            kind == RecordKind.SUBSCRIBER ? "its isp_id" : "the isp_id of its subscriber's record")
                    .exception();
        }
    }

    private boolean allows(Revision revision) {
        if (scope.isUnlimited()) {
            return true;
        }
        RecordService.View view = RecordService.view(revision);
        return allows(view.kind(), view.id(), view.fields());
    }

    private boolean allows(RecordKind kind, String id, Map<String, Object> fields) {
        return switch (kind) {
            case SUBSCRIBER -> fields.get(ISP_ID) instanceof String isp && scope.allowsIsp(isp);
            case SESSION -> hasSubscriber(id);
            case DEVICE -> fields.get(SUBSCRIBER_ID) instanceof String subscriber && hasSubscriber(subscriber);
        };
    }
}
