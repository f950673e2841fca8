package io.nexus.server.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.record.ScopedRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Restricts the changes of subscriber records to a limited scope. A record that leaves the scope looks deleted. */
final class ScopedRecordChanges implements ChangeSource {
    private final ChangeSource source;
    private final Scope scope;

    /** @param source has the changes of subscriber records only */
    ScopedRecordChanges(ChangeSource source, Scope scope) {
        this.source = source;
        this.scope = scope;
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
        // A batch may have no visible change, and an empty result would mean that no further batch follows.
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

    private List<KeyChange> visible(List<KeyChange> batch) {
        return batch.stream()
                .map(change -> new KeyChange(change.path(), ifInScope(change.json()), ifInScope(change.previous())))
                .filter(change -> change.json() != null || change.previous() != null)
                .toList();
    }

    private @Nullable JsonNode ifInScope(@Nullable JsonNode subscriber) {
        return subscriber != null
                        && scope.allowsIsp(subscriber.path(ScopedRecords.ISP_ID).asText())
                ? subscriber
                : null;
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
            return new Changes(visible(batch), unread.next());
        }

        @Override
        public void close() {
            // The reader holds no resources.
        }
    }
}
