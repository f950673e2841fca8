package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.LearningCommand;

/** Encodes {@link LearningCommand}. */
final class LearningCommandCodec {
    static final int BEGIN = 125;
    static final int END = 126;

    private LearningCommandCodec() {}

    static void write(ByteWriter writer, LearningCommand command) {
        if (command instanceof LearningCommand.Begin begin) {
            writer.u8(BEGIN)
                    .vint31(begin.instance())
                    .u64(begin.loss())
                    .vint(begin.waitMillis())
                    .vint31(begin.earlierLosses())
                    .vint(begin.lostSinceMillis());
        } else {
            writer.u8(END).vint31(command.instance()).bool(((LearningCommand.End) command).isComplete());
        }
    }

    static LearningCommand read(int type, ByteReader reader) {
        return type == BEGIN
                ? new LearningCommand.Begin(
                        reader.vint31(), reader.u64(), reader.vint(), reader.vint31(), reader.vint())
                : new LearningCommand.End(reader.vint31(), reader.bool());
    }
}
