package io.nexus.cluster.raft;

import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the timestamps that a leader writes into its log entries, and by which leases start and expire. Timestamps
 * may go backwards, because the state machine uses the largest one that it has applied. Thread-safe. Only the methods
 * that name a segment may block, for point reads.
 */
@FunctionalInterface
public interface TimestampSource {
    /**
     * Returns milliseconds since the epoch, or empty while this node cannot verify its clock. The node proposes nothing
     * during that time.
     */
    OptionalLong millis();

    /** Returns the time by which credentials expire. */
    default OptionalLong credentialMillis() {
        return millis();
    }

    /** Returns the time of a segment that this node leads. */
    default OptionalLong millis(int segment) {
        return millis();
    }

    /** Returns the timestamp for the next entry of that segment, which is at least {@code minMillis}. */
    default Optional<Stamp> stamp(int segment, long minMillis) {
        OptionalLong time = millis(segment);
        return time.isEmpty() ? Optional.empty() : Optional.of(new Stamp(Math.max(minMillis, time.getAsLong()), null));
    }

    /**
     * The timestamp of one entry.
     *
     * @param step the command that the entry must carry because its timestamp steps forward
     */
    record Stamp(long millis, @Nullable Command step) {
        /** Returns the entry. The step comes last, so that each command's outcome keeps its index. */
        public Batch batch(List<Envelope> commands) {
            return new Batch(
                    millis,
                    step == null
                            ? commands
                            : Stream.concat(commands.stream(), Stream.of(new Envelope(0, step)))
                                    .toList());
        }
    }

    /** Returns the command that tells a segment how far its log is from the wall time, unless the segment knows that. */
    default Optional<Command> offsetCommand(int segment) {
        return Optional.empty();
    }

    /** Returns a source that trusts the given clock without verification. */
    static TimestampSource of(InstantSource clock) {
        return () -> OptionalLong.of(clock.millis());
    }
}
