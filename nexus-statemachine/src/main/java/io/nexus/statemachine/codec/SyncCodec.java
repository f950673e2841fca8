package io.nexus.statemachine.codec;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.TableToken;

/** Encodes {@link SyncCommand} and its outcome. */
@Internal
public final class SyncCodec {
    static final int CALL = 154;
    static final int REQUEST_TABLE = 155;
    static final int WAIVE = 156;

    private SyncCodec() {}

    static void write(ByteWriter out, SyncCommand command) {
        if (command instanceof SyncCommand.Call call) {
            SyncCommand.Page page = call.page();
            ListCodec.write(
                    out.u8(CALL).string(call.gateway()).u64(call.tenant()).u64(call.process()),
                    call.pools(),
                    ByteWriter::vint31);
            out.bool(page != null);
            if (page != null) {
                writeToken(out, page.token())
                        .u64(page.table())
                        .vint31(page.number())
                        .bool(page.isLast());
                writeInt(out, page.digest());
                ListCodec.write(out, page.sessions(), CommandCodec::writeReclaim);
                ListCodec.write(out, page.pending(), SyncCodec::writeInt);
                ListCodec.write(out, page.asked(), PrefixCodec::write);
            }
        } else if (command instanceof SyncCommand.RequestTable request) {
            out.u8(REQUEST_TABLE).string(request.gateway()).u64(request.tenant());
        } else if (command instanceof ListingStep step) {
            ListingCodec.write(out, step);
        } else if (command instanceof SyncCommand.Waive waive) {
            out.u8(WAIVE).vint31(waive.instance()).string(waive.bng());
        }
    }

    static Command read(int type, ByteReader in) {
        return switch (type) {
            case CALL ->
                new SyncCommand.Call(
                        in.string(),
                        in.u64(),
                        in.u64(),
                        ListCodec.read(in, 1, ByteReader::vint31),
                        in.bool() ? readPage(in) : null);
            case REQUEST_TABLE -> new SyncCommand.RequestTable(in.string(), in.u64());
            default -> new SyncCommand.Waive(in.vint31(), in.string());
        };
    }

    private static SyncCommand.Page readPage(ByteReader in) {
        return new SyncCommand.Page(
                readToken(in),
                in.u64(),
                in.vint31(),
                in.bool(),
                (int) in.u32(),
                ListCodec.read(in, 1, CommandCodec::readReclaim),
                ListCodec.read(in, Integer.BYTES, each -> (int) each.u32()),
                ListCodec.read(in, 1, PrefixCodec::read));
    }

    static void writeOutcome(ByteWriter out, Outcome.Synchronized outcome) {
        writeToken(out, outcome.token())
                .bool(outcome.wantsTable())
                .bool(outcome.hasBacklog())
                .vint31(outcome.page().ordinal());
        ListCodec.write(out, outcome.endings(), SyncCodec::writeEnding);
        ListCodec.write(out, outcome.asked(), PrefixCodec::write);
        ListCodec.write(out, outcome.conflicts(), SyncCodec::writeEnding);
    }

    static Outcome readOutcome(ByteReader in) {
        return new Outcome.Synchronized(
                readToken(in),
                in.bool(),
                in.bool(),
                readEnum(in, SyncCommand.PageResult.values()),
                ListCodec.read(in, 1, SyncCodec::readEnding),
                ListCodec.read(in, 1, PrefixCodec::read),
                ListCodec.read(in, 1, SyncCodec::readEnding));
    }

    private static void writeEnding(ByteWriter out, SyncCommand.Ending ending) {
        PrefixCodec.write(out.vint31(ending.instance()), ending.address());
        IdentityCodec.write(out, ending.holder());
        out.vint31(ending.why().ordinal());
    }

    private static SyncCommand.Ending readEnding(ByteReader in) {
        return new SyncCommand.Ending(
                in.vint31(), PrefixCodec.read(in), IdentityCodec.read(in), readEnum(in, SyncCommand.Why.values()));
    }

    public static ByteWriter writeToken(ByteWriter out, TableToken token) {
        return out.u64(token.epoch())
                .vint31(token.incarnation())
                .vint(token.seq())
                .vint(token.atMillis());
    }

    public static TableToken readToken(ByteReader in) {
        return new TableToken(in.u64(), in.vint31(), in.vint(), in.vint());
    }

    public static <E> E readEnum(ByteReader in, E[] values) {
        return values[in.vint(values.length - 1)];
    }

    private static void writeInt(ByteWriter out, int value) {
        out.u32(Integer.toUnsignedLong(value));
    }
}
