package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command.ReleaseGateway;

/** The release of a gateway, for {@link CommandCodec}. */
final class GatewayReleaseCodec {
    static final int EVERYTHING = 15;
    /** With the time at the end. A type of its own, so that the other keeps the bytes that are in logs already. */
    static final int IDLE = 22;
    /** With the first unit behind the time. */
    static final int IDLE_PART = 23;
    /** The same in older logs, with another time behind it that does not count any more. */
    static final int IDLE_ENDING = 28;

    private GatewayReleaseCodec() {}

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
        String gateway = reader.string();
        if (type == EVERYTHING) {
            return new ReleaseGateway(instance, gateway);
        }
        long idleSince = reader.vint();
        if (type == IDLE_ENDING) {
            reader.vint();
        }
        if (idleSince == 0) {
            throw reader.malformed("The command type requires an idle time other than 0");
        }
        long fromUnit = type == IDLE_PART ? reader.vint() : ReleaseGateway.UNDIVIDED;
        return new ReleaseGateway(instance, gateway, idleSince, fromUnit);
    }
}
