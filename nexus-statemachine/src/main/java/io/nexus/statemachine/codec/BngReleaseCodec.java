package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command.ReleaseGateway;

/** Encodes {@link ReleaseGateway}, which releases the allocations of a BNG, for {@link CommandCodec}. */
final class BngReleaseCodec {
    static final int EVERYTHING = 15;
    /** Appends the idle-since time. It has its own type, so that existing log entries keep their encoding. */
    static final int IDLE = 22;
    /** Appends the idle-since time and the first unit. */
    static final int IDLE_PART = 23;
    /** Occurs only in older logs: like {@link #IDLE}, followed by a second time that is ignored. */
    static final int IDLE_LEGACY = 28;

    private BngReleaseCodec() {}

    static void write(ByteWriter writer, ReleaseGateway release) {
        int idle = release.isPart() ? IDLE_PART : IDLE;
        writer.u8(release.isOfEverything() ? EVERYTHING : idle)
                .vint31(release.instance())
                .string(release.gateway());
        if (!release.isOfEverything()) {
            writer.vint(release.idleSinceMillis());
        }
        if (release.isPart()) {
            writer.vint(release.fromUnit());
        }
    }

    static ReleaseGateway read(int type, ByteReader reader) {
        int instance = reader.vint31();
        String bngId = reader.string();
        if (type == EVERYTHING) {
            return new ReleaseGateway(instance, bngId, 0, ReleaseGateway.UNDIVIDED);
        }
        long idleSince = reader.vint();
        if (type == IDLE_LEGACY) {
            reader.vint();
        }
        if (idleSince == 0) {
            throw reader.malformed("The command type requires an idle time other than 0");
        }
        long fromUnit = type == IDLE_PART ? reader.vint() : ReleaseGateway.UNDIVIDED;
        return new ReleaseGateway(instance, bngId, idleSince, fromUnit);
    }
}
