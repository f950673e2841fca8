package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.command.FailoverCommand.MarkFailed;
import io.nexus.statemachine.command.FailoverCommand.MarkWorking;
import io.nexus.statemachine.command.FailoverCommand.NoteDeparture;
import io.nexus.statemachine.command.FailoverCommand.NoteRefusal;
import io.nexus.statemachine.model.Bng;

/** Encodes {@link FailoverCommand}. */
final class FailoverCommandCodec {
    static final int NOTE_DEPARTURE = 187;
    static final int NOTE_REFUSAL = 188;
    static final int MARK_FAILED = 189;
    static final int MARK_WORKING = 190;

    private FailoverCommandCodec() {}

    static void write(ByteWriter writer, FailoverCommand command) {
        if (command instanceof NoteDeparture departure) {
            writeTarget(writer.u8(NOTE_DEPARTURE), command);
            writer.u64(departure.subscriber());
        } else if (command instanceof MarkFailed failed) {
            writeTarget(writer.u8(MARK_FAILED), command);
            writer.vint(failed.heardAtMillis());
        } else {
            writeTarget(writer.u8(command instanceof NoteRefusal ? NOTE_REFUSAL : MARK_WORKING), command);
        }
    }

    private static void writeTarget(ByteWriter writer, FailoverCommand command) {
        LeaseUsageCodec.writeBng(writer.vint31(command.instance()), command.bng());
    }

    static FailoverCommand read(int type, ByteReader reader) {
        int instance = reader.vint31();
        Bng bng = LeaseUsageCodec.readBng(reader);
        return switch (type) {
            case NOTE_DEPARTURE -> new NoteDeparture(instance, bng, reader.u64());
            case NOTE_REFUSAL -> new NoteRefusal(instance, bng);
            case MARK_FAILED -> new MarkFailed(instance, bng, reader.vint());
            default -> new MarkWorking(instance, bng);
        };
    }
}
