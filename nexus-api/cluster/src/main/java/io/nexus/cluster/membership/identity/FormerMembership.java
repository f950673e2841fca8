package io.nexus.cluster.membership.identity;

import io.nexus.cluster.common.FileContent;
import io.nexus.cluster.common.UnreadableFileException;
import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that this node is a <em>former member</em>: it has left the cluster, or was removed or replaced. Such a node
 * learns of no further allocation or revocation, so it must not serve clients.
 *
 * <p>The evidence is often just a peer's refusal of a heartbeat, which disappears when that peer becomes unreachable.
 * The state therefore outlasts the evidence and, through a file, the process. It ends only if a later leader of the meta
 * group lists the node again, as it can after a disaster recovery.
 *
 * <p>One thread calls {@link #update}, and any thread may read.
 */
public final class FormerMembership {
    private static final Logger LOG = LoggerFactory.getLogger(FormerMembership.class);

    private final Path file;
    private final LongSupplier nanos;
    private volatile @Nullable State state;

    /** @param restored whether an earlier process learned of the removal */
    private record State(String reason, long sinceNanos, boolean restored) {}

    /** Reads the state that an earlier process left. Blocks on disk. */
    public FormerMembership(Path file, LongSupplier nanos) {
        this.file = file;
        this.nanos = nanos;
        try {
            if (Files.exists(file)) {
                state = new State(readReason(file), nanos.getAsLong(), true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + file, e);
        }
    }

    /** The existence of the file is the state, so an unreadable file loses only the explanation. */
    private static String readReason(Path file) throws IOException {
        try {
            return new String(FileContent.read(file), StandardCharsets.UTF_8);
        } catch (UnreadableFileException e) {
            return "this node is no longer a member of its cluster (the explanation in " + file + " is unreadable)";
        }
    }

    /** Returns the explanation for the operator, or null while this node is a member. */
    public @Nullable String reason() {
        State current = state;
        return current == null ? null : current.reason;
    }

    /** Returns whether this process learned of the removal, and did so within the given time. */
    public boolean beganWithin(Duration time) {
        State current = state;
        return current != null && !current.restored && nanos.getAsLong() - current.sinceNanos < time.toNanos();
    }

    /**
     * Takes in the latest observation. Blocks on disk if the state changes.
     *
     * @param removal the reason to believe that this node is no longer a member, or null if there is none
     * @param metaStalenessMillis the staleness of the meta group's replica before the observation; -1 if unknown
     */
    public void update(@Nullable String removal, long metaStalenessMillis) {
        State current = state;
        long now = nanos.getAsLong();
        try {
            if (current == null && removal != null) {
                state = new State(removal, now, false);
                LOG.atWarn().log("Refusing all client calls, because {}", removal);
                DurableFile.replace(file, removal.getBytes(StandardCharsets.UTF_8));
            } else if (current != null
                    && removal == null
                    && metaStalenessMillis >= 0
                    && metaStalenessMillis
                            < Duration.ofNanos(now - current.sinceNanos).toMillis()) {
                state = null;
                LOG.atInfo().log("The meta group lists this node as a member again");
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("Failed to update {}", file);
        }
    }
}
