package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.codec.RestartCodec;
import io.nexus.statemachine.command.QueuedRestart;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledged BNG restarts whose sessions a segment has not all ended yet. Each <em>part</em> concerns one BNG in one pool.
 * Single-threaded, but any thread may call {@link #isEmpty}.
 *
 * <p>The queue holds 1,024 parts, and a packet takes up to two for each BNG and pool. If it is full, the node responds only after
 * it has ended all the leases. A restore or a forced recovery discards the queue, so its leases then stay until they expire.
 *
 * <p>Logins and accounting packets first apply a queued restart to their own leases. The remaining leases can still make a full
 * pool refuse an API request. They can also refuse a login whose user name has more than 32 lines or an imported lease, or whose
 * lease the one-line policy finds in another pool.
 */
public final class RestartQueue {
    static final int PARTS_MAX = 1_024;

    private volatile List<QueuedRestart> parts = List.of();
    private List<QueuedRestart> stored = List.of();

    void load(byte @Nullable [] row) {
        stored = row == null ? List.of() : RestartCodec.decodeRow(row);
        parts = stored;
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    public boolean isFull() {
        return parts.size() >= PARTS_MAX;
    }

    public List<QueuedRestart> parts() {
        return parts;
    }

    /** Changes the parts of a BNG in one pool. */
    public void update(int instance, Bng bng, UnaryOperator<QueuedRestart> change) {
        replaceAll(
                part -> part.rest().instance() == instance && part.rest().bng().sharesAttributeWith(bng)
                        ? change.apply(part)
                        : part);
    }

    public void add(QueuedRestart part) {
        List<QueuedRestart> next = new ArrayList<>(parts);
        next.add(part);
        parts = next;
    }

    /** Replaces each part, oldest first. Null removes it. */
    public void replaceAll(Function<QueuedRestart, @Nullable QueuedRestart> change) {
        List<QueuedRestart> next = new ArrayList<>();
        for (QueuedRestart part : parts) {
            QueuedRestart changed = change.apply(part);
            if (changed != null) {
                next.add(changed);
            }
        }
        parts = next;
    }

    public void write(List<RowUpdate> updates) {
        if (!parts.equals(stored)) {
            updates.add(new RowUpdate(RowKeys.allOf(RowKeys.RESTARTS), encode(stored), encode(parts)));
            stored = parts;
        }
    }

    private static byte @Nullable [] encode(List<QueuedRestart> parts) {
        return parts.isEmpty() ? null : RestartCodec.encodeRow(parts);
    }
}
