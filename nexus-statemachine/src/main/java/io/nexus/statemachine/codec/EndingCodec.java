package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.Decline;
import io.nexus.statemachine.command.Command.Release;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/** Encodes the release and decline commands for {@link CommandCodec}. */
final class EndingCodec {
    static final int RELEASE = 5;
    static final int DECLINE = 10;
    /** Appends a generation. Each variant has its own type, so that existing log entries keep their encoding. */
    static final int RELEASE_GENERATION = 25;
    /** Appends a generation, which may be 0, and the BNG id. */
    static final int RELEASE_AT = 20;

    static final int DECLINE_AT = 21;

    private EndingCodec() {}

    static void write(ByteWriter writer, Release release) {
        boolean anyGeneration = release.generation() == 0;
        int type = !release.gateway().isEmpty() ? RELEASE_AT : anyGeneration ? RELEASE : RELEASE_GENERATION;
        write(writer.u8(type), release.instance(), release.owner(), release.prefix());
        if (type != RELEASE) {
            writer.vint31(release.generation());
        }
        if (type == RELEASE_AT) {
            writer.string(release.gateway());
        }
    }

    static void write(ByteWriter writer, Decline decline) {
        boolean anywhere = decline.gateway().isEmpty();
        write(writer.u8(anywhere ? DECLINE : DECLINE_AT), decline.instance(), decline.owner(), decline.prefix());
        writer.vint31(decline.generation());
        if (!anywhere) {
            writer.string(decline.gateway());
        }
    }

    private static void write(ByteWriter writer, int instance, Identity owner, @Nullable Prefix prefix) {
        IdentityCodec.write(writer.vint31(instance), owner);
        CommandCodec.writeOptional(writer, prefix);
    }

    static Command read(int type, ByteReader reader) {
        int instance = reader.vint31();
        Identity owner = IdentityCodec.read(reader);
        Prefix prefix = CommandCodec.readOptional(reader);
        return switch (type) {
            case RELEASE -> new Release(instance, owner, prefix);
            case RELEASE_GENERATION -> new Release(instance, owner, prefix, CommandCodec.readGeneration(reader));
            case RELEASE_AT -> new Release(instance, owner, prefix, reader.vint31(), readGateway(reader));
            case DECLINE -> new Decline(instance, owner, prefix, reader.vint31(), "");
            default -> new Decline(instance, owner, prefix, reader.vint31(), readGateway(reader));
        };
    }

    /** Reads a non-empty BNG id. A command without one has another type, so that each has a single encoding. */
    private static String readGateway(ByteReader reader) {
        String gateway = reader.string();
        if (gateway.isEmpty()) {
            throw reader.malformed("The command type requires a BNG id");
        }
        return gateway;
    }
}
