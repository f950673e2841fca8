package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Reason;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * The stored result of a {@link DedupCommand.Once}. Durable format: {@code fingerprint u32, outcome bytes}.
 *
 * @param fingerprint the fingerprint of the request that produced the outcome
 */
public record Receipt(int fingerprint, Outcome outcome) {
    /** A caller sends the same command id again after these rejections and expects a new decision. */
    private static final Set<Reason> TRANSIENT = Set.of(
            Reason.OVERLOADED,
            Reason.NODE_STARTING,
            Reason.SEGMENT_RECOVERING,
            Reason.POOL_CHANGED,
            Reason.POOL_SEALED,
            Reason.REQUEST_ID_REUSED);

    /**
     * Returns true if retries must receive this outcome. This rule decides which rows exist, so it is part of the
     * durable format.
     */
    public static boolean isFinal(Outcome outcome) {
        return !(outcome instanceof Rejected rejected && TRANSIENT.contains(rejected.reason()));
    }

    /** Returns the rejection for a retry whose first attempt the engine may have forgotten. */
    public static Rejected expired(long ageMillis, long windowMillis) {
        return Rejected.because(
                Reason.RETRY_EXPIRED,
                "The first attempt was sent up to %d ms ago, but request ids are remembered for %d ms. This retry changed"
                        + " nothing; the first attempt may have. Read the current state before you send a new request.",
                ageMillis,
                windowMillis);
    }

    /** Returns the stored outcome for a retry, or a rejection if a different request reuses the id. */
    public Outcome replay(DedupCommand.Once once) {
        return once.fingerprint() == fingerprint
                ? new Outcome.Replayed(outcome)
                : new Rejected(Reason.REQUEST_ID_REUSED, "request_id", "was used before for a different request");
    }

    public ByteWriter write(ByteWriter writer) {
        return writer.u32(Integer.toUnsignedLong(fingerprint)).bytes(OutcomeCodec.encode(outcome));
    }

    /** Reads a receipt, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the input is malformed. */
    public static Receipt read(ByteReader reader) {
        return new Receipt((int) reader.u32(), OutcomeCodec.decode(ByteBuffer.wrap(reader.bytes())));
    }
}
