package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DedupCommand.Once;
import io.nexus.statemachine.command.DedupCommand.Pin;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.LastResort;
import java.util.List;

/** Encodes {@link DedupCommand}. A wrapper writes its own fields, then the wrapped command. */
final class DedupCodec {
    static final int ONCE = 70;
    static final int RETRY = 71;
    static final int PIN = 72;
    static final int CALLER_RETRY = 118;
    static final int LAST_RESORT = 120;

    private DedupCodec() {}

    static void write(ByteWriter writer, DedupCommand command) {
        if (command instanceof Once once) {
            CommandCodec.write(writer.u8(ONCE).u32(Integer.toUnsignedLong(once.fingerprint())), once.command());
        } else if (command instanceof Retry retry) {
            if (retry.callerAgeMillis() == 0) {
                writer.u8(RETRY);
            } else {
                writer.u8(CALLER_RETRY).vint(retry.callerAgeMillis() - 1);
            }
            CommandCodec.write(writer.vint(retry.ageMillis()), retry.command());
        } else {
            writeTargets(writer.u8(PIN), ((Pin) command).targets());
        }
    }

    static Command read(int type, ByteReader reader) {
        if (type == PIN) {
            return new Pin(readTargets(reader));
        }
        long callerAgeMillis = type == CALLER_RETRY ? reader.vint() + 1 : 0;
        long field = type == ONCE ? reader.u32() : reader.vint();
        int inner = reader.u8();
        if (isRetry(inner) || inner == type) { // also bounds the recursion
            throw reader.malformed("Command type " + type + " cannot wrap type " + inner);
        }
        Command command = CommandCodec.read(inner, reader);
        return type == ONCE ? new Once(command, (int) field) : new Retry(command, field, callerAgeMillis);
    }

    static boolean isWrapper(int type) {
        return isRetry(type) || type == ONCE || type == LAST_RESORT;
    }

    static boolean isRetry(int type) {
        return type == RETRY || type == CALLER_RETRY;
    }

    static void writeTargets(ByteWriter writer, List<Long> targets) {
        ListCodec.write(writer, targets, ByteWriter::u64);
    }

    static List<Long> readTargets(ByteReader reader) {
        return ListCodec.read(reader, Long.BYTES, ByteReader::u64);
    }

    static Command readLastResort(ByteReader reader) {
        int inner = reader.u8();
        if (isWrapper(inner)) { // bounds the recursion
            throw reader.malformed("LastResort cannot wrap type " + inner);
        }
        return new LastResort(CommandCodec.read(inner, reader));
    }
}
