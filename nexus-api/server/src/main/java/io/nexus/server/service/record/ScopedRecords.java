package io.nexus.server.service.record;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.Revision;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a scope. A subscriber record is in scope if the credential names the ISP in its {@code isp_id}. No
 * session or device is in a limited scope. Thread-safe; blocks on disk.
 */
public final class ScopedRecords {
    public static final String ISP_ID = "isp_id";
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
        while (kind == RecordKind.SUBSCRIBER && scope.allowsAnyIsp() && found.size() < max) {
            List<Revision> batch = records.list(kind.key(prefix), from, SCAN_BATCH);
            batch.stream().filter(this::allows).limit(max - found.size()).forEach(found::add);
            if (batch.size() < SCAN_BATCH) {
                break;
            }
            from = batch.get(SCAN_BATCH - 1).key();
        }
        return found;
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
        if (before == null) {
            scope.requireRealmOf(id); // The first ISP that creates a record owns its id.
        }
        records.freshness().requireComplete(); // An incomplete replica may lack another ISP's record with this id.
        if ((before != null && !allows(before)) || (fields != null && !allows(kind, fields))) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "The %s record %s is outside the scope of this credential. Before and after a write, its isp_id must name one of the credential's ISPs.",
                            kind.displayName(),
                            id)
                    .exception();
        }
    }

    private boolean allows(Revision revision) {
        if (scope.isUnlimited()) {
            return true;
        }
        RecordService.View view = RecordService.view(revision);
        return allows(view.kind(), view.fields());
    }

    private boolean allows(RecordKind kind, Map<String, Object> fields) {
        return kind == RecordKind.SUBSCRIBER && fields.get(ISP_ID) instanceof String isp && scope.allowsIsp(isp);
    }
}
