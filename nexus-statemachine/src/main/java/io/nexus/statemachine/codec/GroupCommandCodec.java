package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.BindingCommand.ClaimBinding;
import io.nexus.statemachine.command.BindingCommand.ForgetClaim;
import io.nexus.statemachine.command.BindingCommand.GroupView;
import io.nexus.statemachine.command.BindingCommand.Holding;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.BindingCommand.WithdrawOffer;
import io.nexus.statemachine.command.CatalogueCommand.BeginRemoval;
import io.nexus.statemachine.command.CatalogueCommand.CreateGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindGroup;
import io.nexus.statemachine.command.CatalogueCommand.FindIsp;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.CatalogueCommand.MergeIsp;
import io.nexus.statemachine.command.CatalogueCommand.PutIsp;
import io.nexus.statemachine.command.CatalogueCommand.RemoveGroup;
import io.nexus.statemachine.command.CatalogueCommand.RemoveIsp;
import io.nexus.statemachine.command.CatalogueCommand.UpdateGroup;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the commands for pool groups and their bindings, ISPs, pool shrinking and pool removal, for
 * {@link CommandCodec}. Restore commands are passed on to {@link RestoreCodec}.
 */
final class GroupCommandCodec {
    /** The type of all pool group binding commands ({@link BindingCommand}). A second byte holds the subtype. */
    private static final int BINDING = 17;

    private static final int CREATE_GROUP = 46;
    private static final int UPDATE_GROUP = 47;
    private static final int REMOVE_GROUP = 49;
    private static final int FIND_GROUP = 50;
    private static final int PUT_ISP = 51;
    private static final int REMOVE_ISP = 52;
    private static final int FIND_ISP = 53;
    private static final int SHRINK_POOL = 60;
    private static final int MERGE_ISP = 95;
    private static final int BEGIN_REMOVAL = 62;
    private static final int GIVE_UP_REMOVAL = 63;

    private static final int TAKE = 1;
    private static final int CLAIM = 2;
    private static final int KEEP = 3;
    private static final int LEAVE = 4;
    private static final int FORGET = 5;

    private GroupCommandCodec() {}

    static void write(ByteWriter writer, Command command) {
        if (command instanceof CreateGroup create) {
            GroupEntryCodec.writeNames(writer.u8(CREATE_GROUP).string(create.id()), create.pools());
        } else if (command instanceof UpdateGroup update) {
            writer.u8(UPDATE_GROUP).vint31(update.instance()).svint(update.revision());
            GroupEntryCodec.writeNames(writer, update.pools());
        } else if (command instanceof RemoveGroup remove) {
            writer.u8(REMOVE_GROUP).vint31(remove.instance());
        } else if (command instanceof FindGroup find) {
            writer.u8(FIND_GROUP).string(find.id());
        } else if (command instanceof PutIsp put) {
            IspEntryCodec.writeSpec(writer.u8(PUT_ISP).svint(put.revision()), put.spec());
        } else if (command instanceof MergeIsp merge) {
            IspEntryCodec.writeSpec(
                    writer.u8(MERGE_ISP).svint(merge.put().revision()),
                    merge.put().spec());
            writer.bool(merge.keepSecondLine()).bool(merge.keepPartialLogin());
        } else if (command instanceof RemoveIsp remove) {
            writer.u8(REMOVE_ISP).string(remove.id()).svint(remove.revision());
        } else if (command instanceof FindIsp find) {
            writer.u8(FIND_ISP).string(find.id());
        } else if (command instanceof ShrinkPool shrink) {
            writer.u8(SHRINK_POOL).vint31(shrink.instance()).vint31(shrink.revision());
        } else if (command instanceof BeginRemoval begin) {
            writer.u8(BEGIN_REMOVAL).vint31(begin.instance()).u64(begin.request());
        } else if (command instanceof GiveUpRemoval giveUp) {
            writer.u8(GIVE_UP_REMOVAL)
                    .vint31(giveUp.instance())
                    .u64(giveUp.request())
                    .bool(giveUp.isAlive());
        } else if (command instanceof BindingCommand binding) {
            writeBindingCommand(writer.u8(BINDING), binding);
        } else if (command instanceof RestoreCommand restore) {
            RestoreCodec.write(writer.u8(RestoreCodec.TYPE), restore);
        } else {
            throw new IllegalArgumentException("No type code is defined for " + command.getClass());
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case CREATE_GROUP -> new CreateGroup(reader.string(), GroupEntryCodec.readNames(reader));
            case UPDATE_GROUP ->
                new UpdateGroup(reader.vint31(), readRevision(reader), GroupEntryCodec.readNames(reader));
            case REMOVE_GROUP -> new RemoveGroup(reader.vint31());
            case FIND_GROUP -> new FindGroup(reader.string());
            case PUT_ISP -> readPutIsp(reader);
            case MERGE_ISP -> new MergeIsp(readPutIsp(reader), reader.bool(), reader.bool());
            case REMOVE_ISP -> new RemoveIsp(reader.string(), readRevision(reader));
            case FIND_ISP -> new FindIsp(reader.string());
            case SHRINK_POOL -> new ShrinkPool(reader.vint31(), reader.vint31());
            case BEGIN_REMOVAL -> new BeginRemoval(reader.vint31(), reader.u64());
            case GIVE_UP_REMOVAL -> new GiveUpRemoval(reader.vint31(), reader.u64(), reader.bool());
            case BINDING -> readBindingCommand(reader);
            case RestoreCodec.TYPE -> RestoreCodec.read(reader);
            default -> throw reader.malformed("Unknown command type " + type);
        };
    }

    private static PutIsp readPutIsp(ByteReader reader) {
        int revision = readRevision(reader);
        return new PutIsp(IspEntryCodec.readSpec(reader), revision);
    }

    private static int readRevision(ByteReader reader) {
        long revision = reader.svint();
        if (revision < -1 || revision > Integer.MAX_VALUE) {
            throw reader.malformed("The revision is out of range: " + revision);
        }
        return (int) revision;
    }

    /* Pool group bindings */

    private static void writeBindingCommand(ByteWriter writer, BindingCommand command) {
        if (command instanceof TakeBinding take) {
            writeGroup(writer.u8(TAKE), take.group());
            writer.vint31(take.target());
            writeRequest(writer, take.isOffer(), take.holder(), take.mac(), take.type(), take.ttlSeconds());
            CommandCodec.writeOptional(writer, take.requested());
            AllocationCodec.writeAttachment(writer, take.attachment());
        } else if (command instanceof ClaimBinding claim) {
            writeGroup(writer.u8(CLAIM), claim.group());
            IdentityCodec.write(writer, claim.holder());
            writeHolding(writer, claim.expected());
            writer.bool(claim.remembers()).bool(claim.next() != null);
            if (claim.next() != null) {
                AllocationCodec.write(writer, claim.next());
            }
        } else if (command instanceof KeepBinding keep) {
            writer.u8(KEEP)
                    .vint31(keep.instance())
                    .vint31(keep.generation())
                    .bool(keep.mayReturn())
                    .u64(keep.returnId());
            writeRequest(writer, keep.isOffer(), keep.holder(), keep.mac(), keep.type(), keep.ttlSeconds());
            AllocationCodec.writeAttachment(writer, keep.attachment());
        } else if (command instanceof WithdrawOffer withdrawal) {
            IdentityCodec.write(writer.u8(LEAVE).vint31(withdrawal.instance()), withdrawal.holder());
            writer.vint31(withdrawal.generation());
        } else if (command instanceof ForgetClaim forget) {
            IdentityCodec.write(writer.u8(FORGET).vint31(forget.group()), forget.holder());
            writeHolding(writer, forget.expected());
        }
    }

    private static Command readBindingCommand(ByteReader reader) {
        int kind = reader.u8();
        return switch (kind) {
            case TAKE -> {
                GroupView group = readGroup(reader);
                int target = reader.vint31();
                AllocationRequest request = readRequest(reader);
                Prefix requested = CommandCodec.readOptional(reader);
                Attachment attachment = AllocationCodec.readAttachment(reader);
                yield new TakeBinding(
                        group,
                        target,
                        request.isOffer,
                        request.holder,
                        request.mac,
                        requested,
                        request.type,
                        request.ttlSeconds,
                        attachment);
            }
            case CLAIM -> readClaim(readGroup(reader), reader);
            case KEEP -> {
                int instance = reader.vint31();
                int generation = reader.vint31();
                boolean mayReturn = reader.bool();
                long returnId = reader.u64();
                AllocationRequest request = readRequest(reader);
                Attachment attachment = AllocationCodec.readAttachment(reader);
                yield new KeepBinding(
                        instance,
                        generation,
                        mayReturn,
                        returnId,
                        request.isOffer,
                        request.holder,
                        request.mac,
                        request.type,
                        request.ttlSeconds,
                        attachment);
            }
            case LEAVE -> new WithdrawOffer(reader.vint31(), IdentityCodec.read(reader), reader.vint31());
            case FORGET -> {
                int group = reader.vint31();
                Identity holder = IdentityCodec.read(reader);
                Holding expected = readHolding(reader);
                if (expected == null) {
                    throw reader.malformed("A ForgetClaim command requires the expected allocation");
                }
                yield new ForgetClaim(group, holder, expected);
            }
            default -> throw reader.malformed("Unknown binding command subtype " + kind);
        };
    }

    private static ClaimBinding readClaim(GroupView group, ByteReader reader) {
        Identity holder = IdentityCodec.read(reader);
        Holding expected = readHolding(reader);
        boolean remembers = reader.bool();
        return new ClaimBinding(
                group, holder, expected, reader.bool() ? AllocationCodec.read(reader) : null, remembers);
    }

    private static void writeGroup(ByteWriter writer, GroupView group) {
        writer.vint31(group.group()).vint31(group.revision());
        ListCodec.write(writer, group.locals(), ByteWriter::vint31);
    }

    private static GroupView readGroup(ByteReader reader) {
        return new GroupView(reader.vint31(), reader.vint31(), ListCodec.read(reader, 1, ByteReader::vint31));
    }

    private static void writeHolding(ByteWriter writer, @Nullable Holding holding) {
        writer.bool(holding != null);
        if (holding != null) {
            PrefixCodec.write(writer.vint31(holding.instance()).vint31(holding.generation()), holding.prefix());
        }
    }

    private static @Nullable Holding readHolding(ByteReader reader) {
        if (!reader.bool()) {
            return null;
        }
        int instance = reader.vint31();
        int generation = reader.vint31();
        return new Holding(instance, PrefixCodec.read(reader), generation);
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record AllocationRequest(
            boolean isOffer,
            Identity holder,
            byte[] mac,
            @Nullable AllocType type,
            long ttlSeconds) {}

    private static void writeRequest(
            ByteWriter writer,
            boolean isOffer,
            Identity holder,
            byte[] mac,
            @Nullable AllocType type,
            long ttlSeconds) {
        IdentityCodec.write(writer.bool(isOffer), holder);
        writer.bytes(mac).u8(CommandCodec.allocTypeCode(type)).vint(ttlSeconds);
    }

    private static AllocationRequest readRequest(ByteReader reader) {
        boolean isOffer = reader.bool();
        Identity holder = IdentityCodec.read(reader);
        byte[] mac = reader.bytes();
        AllocType type = CommandCodec.allocTypeOf(reader.u8());
        return new AllocationRequest(isOffer, holder, mac, type, reader.vint());
    }
}
