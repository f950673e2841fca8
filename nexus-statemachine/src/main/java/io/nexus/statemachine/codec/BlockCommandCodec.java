package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.BlockCommand.BindBlock;
import io.nexus.statemachine.command.BlockCommand.ReleaseBlocks;

/** Encodes {@link BlockCommand}. */
final class BlockCommandCodec {
    static final int BIND = 114;
    static final int RELEASE = 115;

    private BlockCommandCodec() {}

    static void write(ByteWriter writer, BlockCommand command) {
        if (command instanceof BindBlock bind) {
            PrefixCodec.write(writer.u8(BIND).vint31(bind.instance()), bind.prefix());
            writer.string(bind.gateway()).bool(bind.pauses());
        } else {
            ReleaseBlocks release = (ReleaseBlocks) command;
            CommandCodec.writeOptional(writer.u8(RELEASE).vint31(release.instance()), release.prefix());
            writer.string(release.gateway());
        }
    }

    static BlockCommand read(int type, ByteReader reader) {
        return type == BIND
                ? new BindBlock(reader.vint31(), PrefixCodec.read(reader), reader.string(), reader.bool())
                : new ReleaseBlocks(reader.vint31(), CommandCodec.readOptional(reader), reader.string());
    }
}
