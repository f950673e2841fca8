package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.StaticOrigin;

/** Encodes {@link StaticCommand}. */
final class StaticCommandCodec {
    static final int ADD = 136;
    static final int MOVE = 137;
    static final int END = 138;

    private StaticCommandCodec() {}

    static void write(ByteWriter writer, StaticCommand command) {
        if (command instanceof StaticCommand.Add add) {
            writeHead(writer, ADD, add).u8(add.origin().ordinal());
        } else if (command instanceof StaticCommand.Move move) {
            writeHead(writer, MOVE, move).string(move.successor());
        } else {
            StaticCommand.End end = (StaticCommand.End) command;
            writeHead(writer, END, end).vint(end.sinceMillis()).u8(end.cause().ordinal());
        }
    }

    private static ByteWriter writeHead(ByteWriter writer, int type, StaticCommand command) {
        PrefixCodec.write(writer.u8(type).vint31(command.instance()), command.prefix());
        return writer.string(command.subscriber());
    }

    static StaticCommand read(int type, ByteReader reader) {
        int instance = reader.vint31();
        Prefix prefix = PrefixCodec.read(reader);
        String subscriber = reader.string();
        return switch (type) {
            case ADD -> new StaticCommand.Add(instance, prefix, subscriber, oneOf(StaticOrigin.values(), reader));
            case MOVE -> new StaticCommand.Move(instance, prefix, subscriber, reader.string());
            default ->
                new StaticCommand.End(
                        instance, prefix, subscriber, reader.vint(), oneOf(StaticCommand.Cause.values(), reader));
        };
    }

    private static <T> T oneOf(T[] constants, ByteReader reader) {
        int code = reader.u8();
        if (code >= constants.length) {
            throw reader.malformed("static address has unknown origin or cause " + code);
        }
        return constants[code];
    }
}
