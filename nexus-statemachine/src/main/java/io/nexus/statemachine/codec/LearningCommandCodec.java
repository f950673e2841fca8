package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.LossCause;

/** Encodes {@link LearningCommand}. */
final class LearningCommandCodec {
    static final int BEGIN = 125;
    static final int END = 126;
    static final int BEGIN_6 = 181;
    static final int CHECK_LEASE = 182;

    private LearningCommandCodec() {}

    static void write(ByteWriter writer, LearningCommand command) {
        if (command instanceof LearningCommand.Begin begin) {
            boolean hasCause = begin.cause() != LossCause.UNSTATED;
            writer.u8(hasCause ? BEGIN_6 : BEGIN)
                    .vint31(begin.instance())
                    .u64(begin.loss())
                    .vint(begin.waitMillis())
                    .vint31(begin.earlierLosses())
                    .vint(begin.lostSinceMillis());
            if (hasCause) {
                writer.vint31(begin.cause().ordinal());
            }
        } else if (command instanceof LearningCommand.CheckLease lease) {
            writer.u8(CHECK_LEASE)
                    .vint31(lease.instance())
                    .vint(lease.unit())
                    .vint31(lease.generation())
                    .vint31(lease.incarnation())
                    .vint(lease.grantedMillis());
        } else {
            writer.u8(END).vint31(command.instance()).bool(((LearningCommand.End) command).isComplete());
        }
    }

    static LearningCommand read(int type, ByteReader reader) {
        return switch (type) {
            case BEGIN, BEGIN_6 ->
                new LearningCommand.Begin(
                        reader.vint31(),
                        reader.u64(),
                        reader.vint(),
                        reader.vint31(),
                        reader.vint(),
                        type == BEGIN ? LossCause.UNSTATED : readStatedCause(reader));
            case CHECK_LEASE ->
                new LearningCommand.CheckLease(
                        reader.vint31(), reader.vint(), reader.vint31(), reader.vint31(), reader.vint());
            default -> new LearningCommand.End(reader.vint31(), reader.bool());
        };
    }

    private static LossCause readStatedCause(ByteReader reader) {
        LossCause cause = SyncCodec.readEnum(reader, LossCause.values());
        if (cause == LossCause.UNSTATED) {
            throw reader.malformed("The command of feature level 6 states no cause");
        }
        return cause;
    }
}
