package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.Outcome.Reported;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AddressConflict.Party;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage;

/** Encodes {@link Reported} for {@link OutcomeCodec}. */
final class SessionOutcomeCodec {
    // The flags of a match.
    private static final int IS_IN_USE = 1;
    private static final int HAS_LOGIN_AT_BNG = 2;

    private SessionOutcomeCodec() {}

    static void write(ByteWriter writer, Reported reported) {
        ListCodec.write(writer, reported.matches(), SessionOutcomeCodec::writeMatch);
        ListCodec.write(writer, reported.conflicts(), SessionOutcomeCodec::writeConflict);
        Rejected refusal = reported.refusal();
        writer.bool(reported.isLate()).bool(refusal != null);
        if (refusal != null) {
            OutcomeCodec.writeRejected(writer, refusal);
        }
        Heartbeat heartbeat = reported.heartbeat();
        if (heartbeat != null) {
            ExpiryCommandCodec.writeHeartbeat(writer, heartbeat);
        }
    }

    static Reported read(ByteReader reader, boolean hasHeartbeat) {
        return new Reported(
                ListCodec.read(reader, 1, SessionOutcomeCodec::readMatch),
                ListCodec.read(reader, 1, SessionOutcomeCodec::readConflict),
                reader.bool(),
                reader.bool() ? OutcomeCodec.readRejected(reader) : null,
                hasHeartbeat ? ExpiryCommandCodec.readHeartbeat(reader) : null);
    }

    private static void writeMatch(ByteWriter writer, LeaseMatch match) {
        LeaseUsageCodec.writeBinding(writer.string(match.subscriber()), match.binding());
        writer.u64(match.login())
                .bool(match.isFirstReport())
                .vint31((match.isInUse() ? IS_IN_USE : 0) | (match.hasLoginAtBng() ? HAS_LOGIN_AT_BNG : 0));
    }

    private static LeaseMatch readMatch(ByteReader reader) {
        String subscriber = reader.string();
        LeaseUsage.Binding binding = LeaseUsageCodec.readBinding(reader);
        long login = reader.u64();
        boolean isFirstReport = reader.bool();
        int flags = reader.vint(IS_IN_USE | HAS_LOGIN_AT_BNG);
        return new LeaseMatch(
                subscriber, binding, login, isFirstReport, (flags & IS_IN_USE) != 0, (flags & HAS_LOGIN_AT_BNG) != 0);
    }

    private static void writeConflict(ByteWriter writer, AddressConflict conflict) {
        PrefixCodec.write(writer, conflict.address());
        writeParty(writer, conflict.holder());
        writeParty(writer, conflict.reporter());
    }

    private static AddressConflict readConflict(ByteReader reader) {
        return new AddressConflict(PrefixCodec.read(reader), readParty(reader), readParty(reader));
    }

    private static void writeParty(ByteWriter writer, Party party) {
        writer.string(party.subscriber()).string(party.bng()).string(party.sessionId());
    }

    private static Party readParty(ByteReader reader) {
        return new Party(reader.string(), reader.string(), reader.string());
    }
}
