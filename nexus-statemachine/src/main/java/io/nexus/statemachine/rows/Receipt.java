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
 * @param fingerprint of the request that produced the outcome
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

    /** True if retries must get this outcome. The rule decides which rows exist, so it is part of the durable format. */
    public static boolean isFinal(Outcome outcome) {
        return !(outcome instanceof Rejected rejected && TRANSIENT.contains(rejected.reason()));
    }

    /** The rejection of a retry whose first attempt the engine may have forgotten. */
    public static Rejected expired(long ageMillis, long windowMillis) {
        return Rejected.because(
                Reason.RETRY_EXPIRED,
                "The first attempt was sent up to %d ms ago, but request ids are remembered for %d ms. This retry changed"
                        + " nothing; the first attempt may have. Read the current state before you send a new request.",
                ageMillis,
                windowMillis);
    }

    /** The answer to a command that has the id of this receipt. */
    public Outcome replay(DedupCommand.Once once) {
        return once.fingerprint() == fingerprint
                ? new Outcome.Replayed(outcome)
                : new Rejected(Reason.REQUEST_ID_REUSED, "request_id", "was used before for a different request");
    }

    public ByteWriter write(ByteWriter writer) {
        return writer.u32(Integer.toUnsignedLong(fingerprint)).bytes(OutcomeCodec.encode(outcome));
    }

    /** Throws {@link io.nexus.statemachine.codec.MalformedBytes}. */
    public static Receipt read(ByteReader reader) {
        return new Receipt((int) reader.u32(), OutcomeCodec.decode(ByteBuffer.wrap(reader.bytes())));
    }
}
