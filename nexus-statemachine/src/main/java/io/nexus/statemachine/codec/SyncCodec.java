package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.PoolRanges;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.model.UnplacedSessions;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Encodes {@link SyncCommand} and its outcome. */
public final class SyncCodec {
    static final int CALL = 154;
    static final int REQUEST_TABLE = 155;
    static final int WAIVE = 156;
    static final int CALL_5 = 167;
    static final int OPEN_POOL = 168;
    static final int OPEN_POOL_AFTER_LOSS = 183;
    static final int CALL_6 = 210;
    static final int BEGIN_RELEASE = 211;

    private SyncCodec() {}

    static void write(ByteWriter out, SyncCommand command) {
        if (command instanceof SyncCommand.Call call) {
            SyncCommand.Page page = call.page();
            boolean isLevel4 = call.featureLevel() == FeatureLevel.LEVEL_4;
            boolean hasRanges = call.featureLevel() == FeatureLevel.LEVEL_6;
            out.u8(isLevel4 ? CALL : hasRanges ? CALL_6 : CALL_5)
                    .string(call.gateway())
                    .u64(call.tenant())
                    .u64(call.process());
            writePools(out, call.pools(), hasRanges);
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
                if (!isLevel4) {
                    writeOutside(out, page.outside());
                }
            }
        } else if (command instanceof SyncCommand.OpenPoolAwaiting open) {
            PoolEntryCodec.write(out.u8(open.isAfterLoss() ? OPEN_POOL_AFTER_LOSS : OPEN_POOL), open.pool());
            ListCodec.write(out, open.listers(), SyncCodec::writeLister);
        } else if (command instanceof SyncCommand.BeginRelease release) {
            writePools(out.u8(BEGIN_RELEASE).string(release.gateway()).u64(release.tenant()), release.pools(), true);
        } else if (command instanceof SyncCommand.RequestTable request) {
            out.u8(REQUEST_TABLE).string(request.gateway()).u64(request.tenant());
        } else if (command instanceof ListingStep step) {
            ListingCodec.write(out, step);
        } else if (command instanceof SegmentListingStep step) {
            ListingCodec.write(out, step);
        } else if (command instanceof SyncCommand.Waive waive) {
            out.u8(WAIVE).vint31(waive.instance()).string(waive.bng());
        }
    }

    static Command read(int type, ByteReader in) {
        return switch (type) {
            case CALL, CALL_5, CALL_6 ->
                new SyncCommand.Call(
                        in.string(),
                        in.u64(),
                        in.u64(),
                        readPools(in, type == CALL_6),
                        in.bool() ? readPage(in, type) : null,
                        type == CALL
                                ? FeatureLevel.LEVEL_4
                                : type == CALL_5 ? FeatureLevel.LEVEL_5 : FeatureLevel.LEVEL_6);
            case BEGIN_RELEASE -> new SyncCommand.BeginRelease(in.string(), in.u64(), readPools(in, true));
            case OPEN_POOL, OPEN_POOL_AFTER_LOSS ->
                new SyncCommand.OpenPoolAwaiting(
                        PoolEntryCodec.read(in),
                        ListCodec.read(in, 1, SyncCodec::readLister),
                        type == OPEN_POOL_AFTER_LOSS);
            case REQUEST_TABLE -> new SyncCommand.RequestTable(in.string(), in.u64());
            default -> new SyncCommand.Waive(in.vint31(), in.string());
        };
    }

    private static void writePools(ByteWriter out, PoolRanges pools, boolean hasRanges) {
        ListCodec.write(out, pools.ranges(), (each, range) -> {
            each.vint31(range.first());
            if (hasRanges) {
                each.vint31(range.last());
            }
        });
    }

    private static PoolRanges readPools(ByteReader in, boolean hasRanges) {
        return new PoolRanges(ListCodec.read(in, 1, each -> {
            int first = each.vint31();
            return new PoolRanges.Range(first, hasRanges ? each.vint31() : first);
        }));
    }

    private static SyncCommand.Page readPage(ByteReader in, int type) {
        return new SyncCommand.Page(
                readToken(in),
                in.u64(),
                in.vint31(),
                in.bool(),
                (int) in.u32(),
                ListCodec.read(in, 1, CommandCodec::readReclaim),
                ListCodec.read(in, Integer.BYTES, each -> (int) each.u32()),
                ListCodec.read(in, 1, PrefixCodec::read),
                type == CALL ? SyncCommand.Outside.NONE : readOutside(in));
    }

    private static void writeOutside(ByteWriter out, SyncCommand.Outside outside) {
        writeUnplaced(out, outside.sessions());
        out.vint31(outside.revisions().size());
        outside.revisions().forEach((instance, revision) -> out.vint31(instance).vint31(revision));
    }

    private static SyncCommand.Outside readOutside(ByteReader in) {
        UnplacedSessions sessions = readUnplaced(in);
        NavigableMap<Integer, Integer> revisions = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            int instance = in.vint31();
            if (revisions.ceilingKey(instance) != null) {
                throw in.malformed("The pools of a page are not in ascending order");
            }
            revisions.put(instance, in.vint31());
        }
        return new SyncCommand.Outside(sessions, revisions);
    }

    public static void writeUnplaced(ByteWriter out, UnplacedSessions sessions) {
        ListCodec.write(
                out.vint(sessions.count()).vint(sessions.served()),
                sessions.ranges(),
                (each, range) -> PrefixCodec.write(each.string(range.space()), range.prefix()));
    }

    public static UnplacedSessions readUnplaced(ByteReader in) {
        long count = in.vint();
        long served = in.vint();
        List<UnplacedSessions.Range> ranges = ListCodec.read(
                in, 2, each -> new UnplacedSessions.Range(each.string(Ids.SPACE_MAX), PrefixCodec.read(each)));
        UnplacedSessions sessions = new UnplacedSessions(count, served, ranges);
        if (!sessions.ranges().equals(ranges)) {
            throw in.malformed("The ranges of unplaced sessions are too many, or not in ascending order");
        }
        return sessions;
    }

    private static void writeLister(ByteWriter out, SyncCommand.Lister lister) {
        ListCodec.write(out.string(lister.gateway()).u64(lister.tenant()), lister.prefixes(), PrefixCodec::write);
    }

    private static SyncCommand.Lister readLister(ByteReader in) {
        return new SyncCommand.Lister(
                in.string(Attachment.GATEWAY_BYTES_MAX), in.u64(), ListCodec.read(in, 1, PrefixCodec::read));
    }

    static void writeOutcome(ByteWriter out, Outcome.Synchronized outcome) {
        writeToken(out, outcome.token())
                .bool(outcome.wantsTable())
                .bool(outcome.hasBacklog())
                .vint31(outcome.page().ordinal());
        ListCodec.write(out, outcome.endings(), SyncCodec::writeEnding);
        ListCodec.write(out, outcome.asked(), PrefixCodec::write);
        ListCodec.write(out, outcome.conflicts(), SyncCodec::writeEnding);
        SyncCommand.Details details = outcome.details();
        if (details != null) {
            out.bool(details.waitsForTurn()).vint31(details.agreed()).vint31(details.added());
            ListCodec.write(out, details.excluded(), ByteWriter::vint31);
            ListCodec.write(out, details.skipped(), ByteWriter::vint31);
        }
    }

    static Outcome readOutcome(ByteReader in, boolean hasDetails) {
        return new Outcome.Synchronized(
                readToken(in),
                in.bool(),
                in.bool(),
                readEnum(in, SyncCommand.PageResult.values()),
                ListCodec.read(in, 1, SyncCodec::readEnding),
                ListCodec.read(in, 1, PrefixCodec::read),
                ListCodec.read(in, 1, SyncCodec::readEnding),
                hasDetails
                        ? new SyncCommand.Details(
                                in.bool(),
                                in.vint31(),
                                in.vint31(),
                                ListCodec.read(in, 1, ByteReader::vint31),
                                ListCodec.read(in, 1, ByteReader::vint31))
                        : null);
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
