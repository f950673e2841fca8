package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes an {@link Outcome}, for the response to the node that forwarded the command or for storage to answer retries.
 */
public final class OutcomeCodec {
    private static final int VERSION = 2;

    private static final int ACCEPTED = 1;
    private static final int REJECTED = 2;
    /** Appends a count. It has its own type, so that outcomes without a count keep their encoding. */
    private static final int ACCEPTED_COUNT = 3;

    private static final int GROUP_ACCEPTED = 17;
    private static final int ISP_ACCEPTED = 18;
    private static final int RESTORED = 30;
    private static final int PREDICTED = 31;
    private static final int RELEASED_PART = 32;
    private static final int REPLAYED = 70;
    private static final int PINNED = 72;
    private static final int REPORTED = 100;
    private static final int BNGS_FOUND = 101;
    private static final int REPORTED_HEARTBEAT = 102;
    private static final int CREDENTIAL_ACCEPTED = 110;
    private static final int SYNCHRONIZED = 154;
    private static final int SYNCHRONIZED_5 = 167;

    private OutcomeCodec() {}

    public static byte[] encode(Outcome outcome) {
        return Framed.encode(VERSION, outcome, OutcomeCodec::write);
    }

    /** Decodes an outcome, or throws {@link MalformedBytesException}. */
    public static Outcome decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "an outcome", OutcomeCodec::read);
    }

    private static void write(ByteWriter writer, Outcome outcome) {
        if (outcome instanceof Accepted accepted) {
            writeAccepted(writer.u8(accepted.count() == 0 ? ACCEPTED : ACCEPTED_COUNT), accepted);
        } else if (outcome instanceof Outcome.GroupAccepted accepted) {
            GroupEntryCodec.write(writer.u8(GROUP_ACCEPTED).bool(accepted.changed()), accepted.group());
        } else if (outcome instanceof Outcome.IspAccepted accepted) {
            IspEntryCodec.write(writer.u8(ISP_ACCEPTED).bool(accepted.changed()), accepted.isp());
        } else if (outcome instanceof Outcome.CredentialAccepted accepted) {
            CredentialCodec.write(writer.u8(CREDENTIAL_ACCEPTED).bool(accepted.changed()), accepted.credential());
        } else if (outcome instanceof Outcome.Predicted predicted) {
            PrefixCodec.write(writer.u8(PREDICTED).u8(predicted.prospect().ordinal()), predicted.prefix());
        } else if (outcome instanceof Outcome.ReleasedPart part) {
            writer.u8(RELEASED_PART).vint(part.count()).vint(part.nextUnit());
        } else if (outcome instanceof Outcome.Replayed replayed) {
            write(writer.u8(REPLAYED), replayed.first());
        } else if (outcome instanceof Outcome.Compared compared) {
            ListingCodec.writeOutcome(writer, compared);
        } else if (outcome instanceof Outcome.Surveyed surveyed) {
            ListingCodec.writeOutcome(writer, surveyed);
        } else if (outcome instanceof Outcome.Synchronized answer) {
            SyncCodec.writeOutcome(writer.u8(answer.details() == null ? SYNCHRONIZED : SYNCHRONIZED_5), answer);
        } else if (outcome instanceof Outcome.Pinned pinned) {
            DedupCodec.writeTargets(writer.u8(PINNED), pinned.targets());
        } else if (outcome instanceof Outcome.Reported reported) {
            SessionOutcomeCodec.write(
                    writer.u8(reported.heartbeat() == null ? REPORTED : REPORTED_HEARTBEAT), reported);
        } else if (outcome instanceof Outcome.BngsFound found) {
            ListCodec.write(writer.u8(BNGS_FOUND), found.bngs(), LeaseUsageCodec::writeBng);
        } else if (outcome instanceof Outcome.Restored restored) {
            RestoreCodec.writeOutcome(writer.u8(RESTORED), restored);
        } else {
            writeRejected(writer.u8(REJECTED), (Rejected) outcome);
        }
    }

    private static Outcome read(ByteReader reader) {
        int type = reader.u8();
        return type == REPLAYED ? new Outcome.Replayed(read(reader.u8(), reader)) : read(type, reader);
    }

    private static Outcome read(int type, ByteReader reader) {
        return switch (type) {
            case ListingCodec.TYPE -> ListingCodec.readOutcome(reader);
            case ListingCodec.SURVEY -> ListingCodec.readSurveyed(reader);
            case SYNCHRONIZED -> SyncCodec.readOutcome(reader, false);
            case SYNCHRONIZED_5 -> SyncCodec.readOutcome(reader, true);
            case PINNED -> new Outcome.Pinned(DedupCodec.readTargets(reader));
            case REPORTED, REPORTED_HEARTBEAT -> SessionOutcomeCodec.read(reader, type == REPORTED_HEARTBEAT);
            case BNGS_FOUND -> new Outcome.BngsFound(ListCodec.read(reader, 1, LeaseUsageCodec::readBng));
            case ACCEPTED -> readAccepted(reader, false);
            case ACCEPTED_COUNT -> readAccepted(reader, true);
            case REJECTED -> readRejected(reader);
            case GROUP_ACCEPTED -> new Outcome.GroupAccepted(reader.bool(), GroupEntryCodec.read(reader));
            case ISP_ACCEPTED -> new Outcome.IspAccepted(reader.bool(), IspEntryCodec.read(reader));
            case CREDENTIAL_ACCEPTED -> new Outcome.CredentialAccepted(reader.bool(), CredentialCodec.read(reader));
            case RESTORED -> RestoreCodec.readOutcome(reader);
            case PREDICTED -> new Outcome.Predicted(readProspect(reader), PrefixCodec.read(reader));
            case RELEASED_PART -> new Outcome.ReleasedPart(reader.vint(), reader.vint());
            default -> throw reader.malformed("Unknown outcome type " + type);
        };
    }

    private static Prospect readProspect(ByteReader reader) {
        int code = reader.u8();
        if (code >= Prospect.values().length) {
            throw reader.malformed("Unknown dry-run prospect " + code);
        }
        return Prospect.values()[code];
    }

    private static void writeAccepted(ByteWriter writer, Accepted accepted) {
        PoolEntry pool = accepted.pool();
        writer.bool(accepted.changed()).bool(pool != null);
        ListCodec.write(writer, accepted.allocations(), AllocationCodec::write);
        if (pool != null) {
            PoolEntryCodec.write(writer, pool);
        }
        if (accepted.count() != 0) {
            writer.vint(accepted.count());
        }
    }

    private static Accepted readAccepted(ByteReader reader, boolean isCounted) {
        boolean changed = reader.bool();
        boolean hasPool = reader.bool();
        List<Allocation> allocations = ListCodec.read(reader, AllocationCodec.BYTES_MIN, AllocationCodec::read);
        PoolEntry pool = hasPool ? PoolEntryCodec.read(reader) : null;
        long count = isCounted ? reader.vint() : 0;
        if (isCounted && count == 0) {
            throw reader.malformed("The outcome type requires a count other than 0");
        }
        return new Accepted(changed, allocations, pool, count);
    }

    static void writeRejected(ByteWriter writer, Rejected rejected) {
        String field = rejected.field();
        writer.u8(rejected.reason().code()).bool(field != null);
        if (field != null) {
            writer.string(field);
        }
        writer.string(rejected.detail());
    }

    static Rejected readRejected(ByteReader reader) {
        Reason reason = Reason.ofCode(reader.u8());
        String field = reader.bool() ? reader.string() : null;
        return new Rejected(reason, field, reader.string());
    }
}
