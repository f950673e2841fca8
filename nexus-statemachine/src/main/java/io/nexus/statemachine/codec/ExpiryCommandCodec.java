package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.ExpiryCommand.RelayHeartbeat;
import io.nexus.statemachine.command.ExpiryCommand.SetLimits;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Heartbeat;

/** Encodes {@link ExpiryCommand}. */
final class ExpiryCommandCodec {
    static final int SET_LIMITS = 108;
    static final int RELAY_HEARTBEAT = 109;

    private ExpiryCommandCodec() {}

    static void write(ByteWriter writer, ExpiryCommand command) {
        if (command instanceof SetLimits set) {
            writer.u8(SET_LIMITS)
                    .vint(set.limits().silenceMillis())
                    .vint(set.limits().graceMillis());
        } else {
            RelayHeartbeat relay = (RelayHeartbeat) command;
            LeaseUsageCodec.writeBng(writer.u8(RELAY_HEARTBEAT).vint31(relay.instance()), relay.bng());
            writeHeartbeat(writer, relay.heartbeat());
        }
    }

    static Command read(int type, ByteReader reader) {
        return type == SET_LIMITS
                ? new SetLimits(new ExpiryLimits(reader.vint(), reader.vint()))
                : new RelayHeartbeat(reader.vint31(), LeaseUsageCodec.readBng(reader), readHeartbeat(reader));
    }

    static void writeHeartbeat(ByteWriter writer, Heartbeat heartbeat) {
        writer.vint(heartbeat.ageMillis())
                .vint(heartbeat.intervalMillis())
                .bool(heartbeat.isOwnInterval())
                .bool(heartbeat.isFirst());
    }

    static Heartbeat readHeartbeat(ByteReader reader) {
        return new Heartbeat(reader.vint(), reader.vint(), reader.bool(), reader.bool());
    }
}
