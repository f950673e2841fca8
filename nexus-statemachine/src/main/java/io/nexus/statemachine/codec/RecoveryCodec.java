package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.AdoptOrphans;
import io.nexus.statemachine.command.Command.AdoptPools;
import io.nexus.statemachine.command.Command.BeginIncarnation;
import io.nexus.statemachine.command.Command.EndPool;
import io.nexus.statemachine.command.Command.RecoverSegment;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.Orphan;

/** Encodes the disaster recovery commands for {@link CommandCodec}. */
final class RecoveryCodec {
    static final int BEGIN_INCARNATION = 14;
    static final int ADOPT_ORPHANS = 16;
    static final int END_POOL = 29;
    static final int RECOVER_SEGMENT = 44;
    static final int ADOPT_POOLS = 45;
    static final int POOLS_PAGE = 61;

    private static final int ORPHAN_BYTES_MIN = 3;
    private static final int POOL_BYTES_MIN = 8;

    private RecoveryCodec() {}

    static boolean handles(Command command) {
        return command instanceof BeginIncarnation
                || command instanceof AdoptOrphans
                || command instanceof EndPool
                || command instanceof RecoverSegment
                || command instanceof AdoptPools
                || command instanceof PoolsPage;
    }

    static void write(ByteWriter writer, Command command) {
        if (command instanceof BeginIncarnation begin) {
            IncarnationCodec.write(writer.u8(BEGIN_INCARNATION), begin.incarnation());
        } else if (command instanceof AdoptOrphans adopt) {
            writer.u8(ADOPT_ORPHANS).vint31(adopt.incarnation()).bool(adopt.last());
            ListCodec.write(writer, adopt.orphans(), RecoveryCodec::writeOrphan);
        } else if (command instanceof EndPool end) {
            writer.u8(END_POOL).vint31(end.instance());
        } else if (command instanceof RecoverSegment recover) {
            IncarnationCodec.write(writer.u8(RECOVER_SEGMENT), recover.incarnation());
        } else if (command instanceof AdoptPools adopt) {
            writePools(writer.u8(ADOPT_POOLS), adopt);
        } else if (command instanceof PoolsPage page) {
            writer.u8(POOLS_PAGE).u64(page.recovery()).vint31(page.page()).vint31(page.pages());
            writePools(writer, page.part());
        } else {
            throw new IllegalArgumentException("No type code is defined for " + command.getClass());
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case BEGIN_INCARNATION -> new BeginIncarnation(IncarnationCodec.read(reader));
            case ADOPT_ORPHANS -> {
                int incarnation = reader.vint31();
                boolean last = reader.bool();
                yield new AdoptOrphans(
                        incarnation, ListCodec.read(reader, ORPHAN_BYTES_MIN, RecoveryCodec::readOrphan), last);
            }
            case END_POOL -> new EndPool(reader.vint31());
            case RECOVER_SEGMENT -> new RecoverSegment(IncarnationCodec.read(reader));
            case ADOPT_POOLS -> readPools(reader);
            case POOLS_PAGE -> readPage(reader);
            default -> throw reader.malformed("Unknown command type " + type);
        };
    }

    private static void writePools(ByteWriter writer, AdoptPools adopt) {
        writer.vint31(adopt.firstFreeInstance());
        ListCodec.write(writer, adopt.pools(), PoolEntryCodec::write);
    }

    private static AdoptPools readPools(ByteReader reader) {
        int firstFree = reader.vint31();
        return new AdoptPools(ListCodec.read(reader, POOL_BYTES_MIN, PoolEntryCodec::read), firstFree);
    }

    private static PoolsPage readPage(ByteReader reader) {
        long recovery = reader.u64();
        int page = reader.vint31();
        int pages = reader.vint31();
        if (page < 1 || page > pages) {
            throw reader.malformed("Invalid page " + page + " of " + pages);
        }
        return new PoolsPage(recovery, page, pages, readPools(reader));
    }

    private static void writeOrphan(ByteWriter writer, Orphan orphan) {
        writer.vint31(orphan.instance()).vint(orphan.unit()).bytes(orphan.row());
    }

    private static Orphan readOrphan(ByteReader reader) {
        return new Orphan(reader.vint31(), reader.vint(), reader.bytes());
    }
}
