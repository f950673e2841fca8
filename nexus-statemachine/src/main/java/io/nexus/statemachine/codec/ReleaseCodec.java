package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.Decline;
import io.nexus.statemachine.command.Command.Release;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/** Encodes the release and decline commands for {@link CommandCodec}. */
final class ReleaseCodec {
    static final int RELEASE = 5;
    static final int DECLINE = 10;
    /** Appends a generation. Each variant has its own type, so that existing log entries keep their encoding. */
    static final int RELEASE_GENERATION = 25;
    /** Appends a generation, which may be 0, and the BNG id. */
    static final int RELEASE_AT_BNG = 20;

    static final int DECLINE_AT_BNG = 21;

    static final int RELEASE_UNUSED = 143;

    private ReleaseCodec() {}

    static void write(ByteWriter writer, ReleaseUnused command) {
        Release release = command.step();
        write(writer.u8(RELEASE_UNUSED), release.instance(), release.holder(), release.prefix());
        writer.vint31(release.generation()).string(release.gateway()).u64(command.renewedAtSeconds());
    }

    static void write(ByteWriter writer, Release release) {
        boolean anyGeneration = release.generation() == 0;
        int type = !release.gateway().isEmpty() ? RELEASE_AT_BNG : anyGeneration ? RELEASE : RELEASE_GENERATION;
        write(writer.u8(type), release.instance(), release.holder(), release.prefix());
        if (type != RELEASE) {
            writer.vint31(release.generation());
        }
        if (type == RELEASE_AT_BNG) {
            writer.string(release.gateway());
        }
    }

    static void write(ByteWriter writer, Decline decline) {
        boolean atAnyBng = decline.gateway().isEmpty();
        write(writer.u8(atAnyBng ? DECLINE : DECLINE_AT_BNG), decline.instance(), decline.holder(), decline.prefix());
        writer.vint31(decline.generation());
        if (!atAnyBng) {
            writer.string(decline.gateway());
        }
    }

    private static void write(ByteWriter writer, int instance, Identity holder, @Nullable Prefix prefix) {
        IdentityCodec.write(writer.vint31(instance), holder);
        CommandCodec.writeOptional(writer, prefix);
    }

    static Command read(int type, ByteReader reader) {
        int instance = reader.vint31();
        Identity holder = IdentityCodec.read(reader);
        Prefix prefix = CommandCodec.readOptional(reader);
        return switch (type) {
            case RELEASE -> new Release(instance, holder, prefix, 0, "");
            case RELEASE_GENERATION -> new Release(instance, holder, prefix, CommandCodec.readGeneration(reader), "");
            case RELEASE_AT_BNG -> new Release(instance, holder, prefix, reader.vint31(), readBngId(reader));
            case RELEASE_UNUSED ->
                new ReleaseUnused(
                        new Release(instance, holder, prefix, reader.vint31(), reader.string()), reader.u64());
            case DECLINE -> new Decline(instance, holder, prefix, reader.vint31(), "");
            default -> new Decline(instance, holder, prefix, reader.vint31(), readBngId(reader));
        };
    }

    /** Reads a non-empty BNG id. A command without one has another type, so that each has a single encoding. */
    private static String readBngId(ByteReader reader) {
        String bngId = reader.string();
        if (bngId.isEmpty()) {
            throw reader.malformed("The command type requires a BNG id");
        }
        return bngId;
    }
}
