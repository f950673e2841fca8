package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.ExpiryCommand.RelayHeartbeat;
import io.nexus.statemachine.command.ExpiryCommand.SetLimits;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;

/** Encodes {@link ExpiryCommand}. */
final class ExpiryCommandCodec {
    static final int SET_LIMITS = 108;
    static final int RELAY_HEARTBEAT = 109;
    static final int SET_LIMITS_3 = 121;
    static final int RELAY_HEARTBEAT_3 = 122;
    static final int DOUBT_RESTART = 123;
    static final int RELEASE_SUSPECTS = 124;
    static final int SET_CLOCK_OFFSET = 130;
    static final int QUEUE_RESTART = 144;
    static final int CONTINUE_RESTARTS = 145;
    static final int SET_LIMITS_4 = 150;
    static final int SKIP_TIME = 164;
    static final int SET_LIMITS_5 = 165;
    static final int SET_LIMITS_6 = 180;
    static final int RAISE_LEVEL = 184;

    private ExpiryCommandCodec() {}

    static void write(ByteWriter writer, ExpiryCommand command) {
        if (command instanceof SetLimits set) {
            int type = switch (set.requiredFeatureLevel()) {
                case FeatureLevel.LEVEL_2 -> SET_LIMITS;
                case FeatureLevel.LEVEL_3 -> SET_LIMITS_3;
                case FeatureLevel.LEVEL_4 -> SET_LIMITS_4;
                case FeatureLevel.LEVEL_5 -> SET_LIMITS_5;
                default -> SET_LIMITS_6;
            };
            writer.u8(type).vint(set.limits().silenceMillis()).vint(set.limits().graceMillis());
            if (type != SET_LIMITS) {
                writer.bool(set.limits().isSuspended());
            }
            if (type == SET_LIMITS_6) {
                writer.bool(set.limits().isSilenceConfigured());
            }
        } else if (command instanceof ExpiryCommand.RaiseLevel) {
            writer.u8(RAISE_LEVEL);
        } else if (command instanceof ExpiryCommand.ReleaseSuspects release) {
            writer.u8(RELEASE_SUSPECTS).vint31(release.instance()).bool(release.onlyOutside());
        } else if (command instanceof ExpiryCommand.SetClockOffset offset) {
            writer.u8(SET_CLOCK_OFFSET).svint(offset.offsetMillis()).vint(offset.ageMillis());
        } else if (command instanceof ExpiryCommand.SkipTime skip) {
            writer.u8(SKIP_TIME).vint(skip.fromMillis());
        } else if (command instanceof ExpiryCommand.DoubtRestart doubt) {
            LeaseUsageCodec.writeBng(writer.u8(DOUBT_RESTART).vint31(doubt.instance()), doubt.bng());
        } else if (command instanceof ExpiryCommand.QueueRestart queue) {
            RestartCodec.write(writer.u8(QUEUE_RESTART), queue.part());
            writer.vint31(queue.sampleLeases());
        } else if (command instanceof ExpiryCommand.ContinueRestarts next) {
            writer.u8(CONTINUE_RESTARTS).vint31(next.leasesMax());
        } else {
            RelayHeartbeat relay = (RelayHeartbeat) command;
            LeaseUsageCodec.writeBng(
                    writer.u8(relay.path() == null ? RELAY_HEARTBEAT : RELAY_HEARTBEAT_3)
                            .vint31(relay.instance()),
                    relay.bng());
            writeHeartbeat(writer, relay.heartbeat());
            if (relay.path() != null) {
                writer.string(relay.path());
            }
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case SET_LIMITS -> new SetLimits(new ExpiryLimits(reader.vint(), reader.vint()));
            case SET_LIMITS_3 ->
                new SetLimits(new ExpiryLimits(reader.vint(), reader.vint(), FeatureLevel.LEVEL_3, reader.bool()));
            case SET_LIMITS_4 ->
                new SetLimits(new ExpiryLimits(reader.vint(), reader.vint(), FeatureLevel.LEVEL_4, reader.bool()));
            case SET_LIMITS_5 ->
                new SetLimits(new ExpiryLimits(reader.vint(), reader.vint(), FeatureLevel.LEVEL_5, reader.bool()));
            case SET_LIMITS_6 ->
                new SetLimits(new ExpiryLimits(
                        reader.vint(), reader.vint(), FeatureLevel.LEVEL_6, reader.bool(), reader.bool()));
            case RAISE_LEVEL -> new ExpiryCommand.RaiseLevel();
            case RELEASE_SUSPECTS -> new ExpiryCommand.ReleaseSuspects(reader.vint31(), reader.bool());
            case SET_CLOCK_OFFSET -> new ExpiryCommand.SetClockOffset(reader.svint(), reader.vint());
            case SKIP_TIME -> new ExpiryCommand.SkipTime(reader.vint());
            case DOUBT_RESTART -> new ExpiryCommand.DoubtRestart(reader.vint31(), LeaseUsageCodec.readBng(reader));
            case QUEUE_RESTART -> new ExpiryCommand.QueueRestart(RestartCodec.read(reader), reader.vint31());
            case CONTINUE_RESTARTS -> new ExpiryCommand.ContinueRestarts(reader.vint31());
            default ->
                new RelayHeartbeat(
                        reader.vint31(),
                        LeaseUsageCodec.readBng(reader),
                        readHeartbeat(reader),
                        type == RELAY_HEARTBEAT ? null : reader.string());
        };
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
