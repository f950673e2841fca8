package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.BlockCommand;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.Allocate;
import io.nexus.statemachine.command.Command.Confirm;
import io.nexus.statemachine.command.Command.CreatePool;
import io.nexus.statemachine.command.Command.Decline;
import io.nexus.statemachine.command.Command.DryRun;
import io.nexus.statemachine.command.Command.Expire;
import io.nexus.statemachine.command.Command.FindPool;
import io.nexus.statemachine.command.Command.FinishRelease;
import io.nexus.statemachine.command.Command.ForgetHistory;
import io.nexus.statemachine.command.Command.FoundCluster;
import io.nexus.statemachine.command.Command.Offer;
import io.nexus.statemachine.command.Command.OpenPool;
import io.nexus.statemachine.command.Command.Release;
import io.nexus.statemachine.command.Command.ReleaseGateway;
import io.nexus.statemachine.command.Command.RemovePool;
import io.nexus.statemachine.command.Command.Renew;
import io.nexus.statemachine.command.Command.ReplaceNode;
import io.nexus.statemachine.command.Command.Reserve;
import io.nexus.statemachine.command.Command.SealPool;
import io.nexus.statemachine.command.Command.Tick;
import io.nexus.statemachine.command.Command.Unreserve;
import io.nexus.statemachine.command.Command.UpdatePool;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link Command}, for forwarding to the leader and as part of a batch: a type byte, then the fields.
 * {@link BatchCodec} embeds this format, so a change here changes the log format too.
 */
public final class CommandCodec {
    private static final int VERSION = 2;

    private static final int OPEN_POOL = 1;
    private static final int SEAL_POOL = 2;
    private static final int ALLOCATE = 3;
    private static final int RECLAIM = 135;
    private static final int IMPORT_ALLOCATION = 142;
    private static final int EXPIRE = 6;
    private static final int TICK = 7;
    private static final int OFFER = 8;
    private static final int FORGET_HISTORY = 11;
    private static final int RESERVE = 12;
    private static final int UNRESERVE = 13;
    private static final int RESERVE_MANAGED = 230;
    private static final int UNRESERVE_MANAGED = 231;
    private static final int FINISH_RELEASE = 18;
    private static final int DRY_RUN = 19;
    private static final int FOUND_CLUSTER = 33;
    private static final int CREATE_POOL = 34;
    private static final int FIND_POOL = 35;
    private static final int REMOVE_POOL = 36;
    private static final int REPLACE_NODE = 37;
    private static final int UPDATE_POOL = 48;
    private static final int CREATE_POOL_ON = 54;
    private static final int RECORD_BACKUP = 134;
    private static final int DISMISS_COLLISIONS = 133;

    private CommandCodec() {}

    /** Encodes a command. Throws IllegalArgumentException if it could not be decoded again. */
    public static byte[] encode(Command command) {
        return Framed.encode(VERSION, command, CommandCodec::write);
    }

    /** Decodes a command, or throws {@link MalformedBytesException}. */
    public static Command decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "a command", CommandCodec::read);
    }

    static void write(ByteWriter writer, Command command) {
        if (command instanceof Allocate allocate) {
            writeAllocate(writer.u8(ALLOCATE), allocate);
        } else if (command instanceof ClaimCommand claim) {
            ClaimCommandCodec.write(writer, claim);
        } else if (command instanceof ImportAllocation imported) {
            writeAllocate(writer.u8(IMPORT_ALLOCATION), imported.step());
            writer.bool(imported.isSession());
        } else if (command instanceof Reclaim reclaim) {
            writeReclaim(writer.u8(RECLAIM), reclaim);
        } else if (command instanceof SyncCommand sync) {
            SyncCodec.write(writer, sync);
        } else if (command instanceof Renew renew) {
            RenewalCodec.write(writer, renew);
        } else if (command instanceof ReleaseUnused unused) {
            ReleaseCodec.write(writer, unused);
        } else if (command instanceof Release release) {
            ReleaseCodec.write(writer, release);
        } else if (command instanceof DedupCommand dedup) {
            DedupCodec.write(writer, dedup);
        } else if (command instanceof SessionCommand session) {
            SessionCommandCodec.write(writer, session);
        } else if (command instanceof LastResort last) {
            write(writer.u8(DedupCodec.LAST_RESORT), last.command());
        } else if (command instanceof StaticCommand change) {
            StaticCommandCodec.write(writer, change);
        } else if (command instanceof LearningCommand learning) {
            LearningCommandCodec.write(writer, learning);
        } else if (command instanceof ExpiryCommand expiry) {
            ExpiryCommandCodec.write(writer, expiry);
        } else if (command instanceof FailoverCommand failover) {
            FailoverCommandCodec.write(writer, failover);
        } else if (command instanceof RecordBackup backup) {
            writer.u8(RECORD_BACKUP).u64(backup.timeSeconds()).u64(backup.alertAfterSeconds());
        } else if (command instanceof DismissCollisions dismiss) {
            writer.u8(DISMISS_COLLISIONS).vint31(dismiss.instance()).vint(dismiss.unit());
        } else if (command instanceof BlockCommand block) {
            BlockCommandCodec.write(writer, block);
        } else if (RecoveryCodec.handles(command)) {
            RecoveryCodec.write(writer, command);
        } else if (isOfferOrReservationCommand(command)) {
            writeOfferOrReservationCommand(writer, command);
        } else if (command instanceof Expire expire) {
            writeExpire(writer.u8(EXPIRE), expire);
        } else if (command instanceof ForgetHistory forget) {
            writeForget(writer.u8(FORGET_HISTORY), forget);
        } else if (command instanceof ReleaseGateway release) {
            BngReleaseCodec.write(writer, release);
        } else if (command instanceof FinishRelease finish) {
            writer.u8(FINISH_RELEASE).vint31(finish.instance());
        } else if (command instanceof DryRun dryRun) {
            writeAllocate(writer.u8(DRY_RUN), dryRun.allocate());
        } else if (command instanceof Tick) {
            writer.u8(TICK);
        } else if (command instanceof OpenPool open) {
            PoolEntryCodec.write(writer.u8(OPEN_POOL), open.pool());
        } else if (command instanceof SealPool seal) {
            writer.u8(SEAL_POOL).vint31(seal.instance());
        } else {
            writeMeta(writer, command);
        }
    }

    private static boolean isOfferOrReservationCommand(Command command) {
        return command instanceof Offer
                || command instanceof Confirm
                || command instanceof Decline
                || command instanceof Reserve
                || command instanceof Unreserve;
    }

    private static void writeOfferOrReservationCommand(ByteWriter writer, Command command) {
        if (command instanceof Offer offer) {
            IdentityCodec.write(writer.u8(OFFER).vint31(offer.instance()), offer.holder());
            writeOptional(writer.bytes(offer.mac()), offer.requested());
            AllocationCodec.writeAttachment(writer.vint(offer.ttlSeconds()), offer.attachment());
        } else if (command instanceof Confirm confirm) {
            RenewalCodec.write(writer, confirm);
        } else if (command instanceof Decline decline) {
            ReleaseCodec.write(writer, decline);
        } else if (command instanceof Reserve reserve) {
            writer.u8(reserve.managedByFile() ? RESERVE_MANAGED : RESERVE);
            PrefixCodec.write(writer.vint31(reserve.instance()), reserve.prefix());
            writer.u8(reserve.claimant().kind().ordinal())
                    .string(reserve.claimant().name());
        } else if (command instanceof Unreserve unreserve) {
            writer.u8(unreserve.ifManagedByFile() ? UNRESERVE_MANAGED : UNRESERVE);
            PrefixCodec.write(writer.vint31(unreserve.instance()), unreserve.prefix());
        }
    }

    private static Claimant readClaimant(ByteReader reader) {
        int kind = reader.u8();
        if (kind >= Claimant.Kind.values().length) {
            throw reader.malformed("Unknown claimant kind " + kind);
        }
        return new Claimant(Claimant.Kind.values()[kind], reader.string());
    }

    static int allocTypeCode(@Nullable AllocType type) {
        return type == null ? 0 : type.code();
    }

    static @Nullable AllocType allocTypeOf(int code) {
        return code == 0 ? null : AllocType.ofCode(code);
    }

    private static void writeMeta(ByteWriter writer, Command command) {
        if (command instanceof FoundCluster found) {
            PlanCodec.write(writer.u8(FOUND_CLUSTER), found.plan());
        } else if (command instanceof CreatePool create) {
            writeCreate(writer, create);
        } else if (command instanceof UpdatePool update) {
            PoolEntryCodec.writeSpec(
                    writer.u8(UPDATE_POOL).vint31(update.instance()).vint31(update.revision()), update.spec());
        } else if (command instanceof FindPool find) {
            writer.u8(FIND_POOL).string(find.poolId());
        } else if (command instanceof RemovePool remove) {
            writer.u8(REMOVE_POOL).vint31(remove.instance());
        } else if (command instanceof ReplaceNode replace) {
            PlanCodec.writeNode(writer.u8(REPLACE_NODE).string(replace.oldNodeId()), replace.node());
        } else if (command instanceof CredentialCommand credential) {
            CredentialCodec.writeCommand(writer, credential);
        } else if (command instanceof Command.MembershipCommand membership) {
            MembershipCommandCodec.write(writer, membership);
        } else {
            GroupCommandCodec.write(writer, command);
        }
    }

    static Command read(ByteReader reader) {
        return read(reader.u8(), reader);
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case DedupCodec.ONCE, DedupCodec.RETRY, DedupCodec.CALLER_RETRY, DedupCodec.PIN ->
                DedupCodec.read(type, reader);
            case StaticCommandCodec.ADD, StaticCommandCodec.MOVE, StaticCommandCodec.END ->
                StaticCommandCodec.read(type, reader);
            case LearningCommandCodec.BEGIN,
                    LearningCommandCodec.BEGIN_6,
                    LearningCommandCodec.CHECK_LEASE,
                    LearningCommandCodec.END -> LearningCommandCodec.read(type, reader);
            case ClaimCommandCodec.CALL,
                    ClaimCommandCodec.CALL_5,
                    ClaimCommandCodec.DISCONNECT,
                    ClaimCommandCodec.RELEASE_DECLINES -> ClaimCommandCodec.read(type, reader);
            case DedupCodec.LAST_RESORT -> DedupCodec.readLastResort(reader);
            case RECORD_BACKUP -> new RecordBackup(reader.u64(), reader.u64());
            case DISMISS_COLLISIONS -> new DismissCollisions(reader.vint31(), reader.vint());
            case SessionCommandCodec.LOGIN,
                    SessionCommandCodec.ROLL_BACK_LOGIN,
                    SessionCommandCodec.REPORT,
                    SessionCommandCodec.FIND_BNGS,
                    SessionCommandCodec.END_BNG_SESSIONS,
                    SessionCommandCodec.LOGIN_2,
                    SessionCommandCodec.LOGIN_3,
                    SessionCommandCodec.REPORT_3,
                    SessionCommandCodec.LOGIN_4,
                    SessionCommandCodec.RENEWAL,
                    SessionCommandCodec.REPORT_4,
                    SessionCommandCodec.REPORT_2,
                    SessionCommandCodec.END_BNG_SESSIONS_2,
                    SessionCommandCodec.END_BNG_SESSIONS_3 -> SessionCommandCodec.read(type, reader);
            case ExpiryCommandCodec.SET_LIMITS,
                    ExpiryCommandCodec.RELAY_HEARTBEAT,
                    ExpiryCommandCodec.SET_LIMITS_3,
                    ExpiryCommandCodec.SET_LIMITS_4,
                    ExpiryCommandCodec.SET_LIMITS_5,
                    ExpiryCommandCodec.SET_LIMITS_6,
                    ExpiryCommandCodec.RAISE_LEVEL,
                    ExpiryCommandCodec.RELAY_HEARTBEAT_3,
                    ExpiryCommandCodec.RELEASE_SUSPECTS,
                    ExpiryCommandCodec.SET_CLOCK_OFFSET,
                    ExpiryCommandCodec.SKIP_TIME,
                    ExpiryCommandCodec.QUEUE_RESTART,
                    ExpiryCommandCodec.CONTINUE_RESTARTS,
                    ExpiryCommandCodec.DOUBT_RESTART -> ExpiryCommandCodec.read(type, reader);
            case FailoverCommandCodec.NOTE_DEPARTURE,
                    FailoverCommandCodec.NOTE_REFUSAL,
                    FailoverCommandCodec.MARK_FAILED,
                    FailoverCommandCodec.MARK_WORKING -> FailoverCommandCodec.read(type, reader);
            case BlockCommandCodec.BIND, BlockCommandCodec.RELEASE -> BlockCommandCodec.read(type, reader);
            case OPEN_POOL -> new OpenPool(PoolEntryCodec.read(reader));
            case SEAL_POOL -> new SealPool(reader.vint31());
            case ALLOCATE -> readAllocate(reader);
            case IMPORT_ALLOCATION -> new ImportAllocation(readAllocate(reader), reader.bool());
            case RECLAIM -> readReclaim(reader);
            case ListingCodec.TYPE, ListingCodec.STEP_5 -> ListingCodec.read(type, reader);
            case ListingCodec.SURVEY, ListingCodec.COUNT_IDLE, ListingCodec.NOTE_FAILURE ->
                ListingCodec.readSegmentStep(type, reader);
            case SyncCodec.CALL,
                    SyncCodec.CALL_5,
                    SyncCodec.CALL_6,
                    SyncCodec.BEGIN_RELEASE,
                    SyncCodec.OPEN_POOL,
                    SyncCodec.OPEN_POOL_AFTER_LOSS,
                    SyncCodec.REQUEST_TABLE,
                    SyncCodec.WAIVE -> SyncCodec.read(type, reader);
            case DRY_RUN -> new DryRun(readAllocate(reader));
            case ReleaseCodec.RELEASE,
                    ReleaseCodec.RELEASE_UNUSED,
                    ReleaseCodec.RELEASE_GENERATION,
                    ReleaseCodec.RELEASE_AT_BNG,
                    ReleaseCodec.DECLINE,
                    ReleaseCodec.DECLINE_AT_BNG -> ReleaseCodec.read(type, reader);
            case EXPIRE -> readExpire(reader);
            case OFFER ->
                new Offer(
                        reader.vint31(),
                        IdentityCodec.read(reader),
                        reader.bytes(),
                        readOptional(reader),
                        reader.vint(),
                        AllocationCodec.readAttachment(reader));
            case RenewalCodec.RENEW,
                    RenewalCodec.RENEW_GENERATION,
                    RenewalCodec.RENEW_ATTACHED,
                    RenewalCodec.CONFIRM,
                    RenewalCodec.CONFIRM_ATTACHED -> RenewalCodec.read(type, reader);
            case FORGET_HISTORY -> readForget(reader);
            case RESERVE, RESERVE_MANAGED ->
                new Reserve(reader.vint31(), PrefixCodec.read(reader), readClaimant(reader), type == RESERVE_MANAGED);
            case UNRESERVE, UNRESERVE_MANAGED ->
                new Unreserve(reader.vint31(), PrefixCodec.read(reader), type == UNRESERVE_MANAGED);
            case BngReleaseCodec.EVERYTHING,
                    BngReleaseCodec.IDLE,
                    BngReleaseCodec.IDLE_PART,
                    BngReleaseCodec.IDLE_LEGACY -> BngReleaseCodec.read(type, reader);
            case FINISH_RELEASE -> new FinishRelease(reader.vint31());
            case TICK -> new Tick();
            case FOUND_CLUSTER -> new FoundCluster(PlanCodec.read(reader));
            case CREATE_POOL -> new CreatePool(PoolEntryCodec.readSpec(reader), List.of());
            case CREATE_POOL_ON -> readCreateOn(reader);
            case FIND_POOL -> new FindPool(reader.string());
            case UPDATE_POOL -> new UpdatePool(reader.vint31(), reader.vint31(), PoolEntryCodec.readSpec(reader));
            case REMOVE_POOL -> new RemovePool(reader.vint31());
            case REPLACE_NODE -> new ReplaceNode(reader.string(), PlanCodec.readNode(reader));
            case RecoveryCodec.BEGIN_INCARNATION,
                    RecoveryCodec.ADOPT_ORPHANS,
                    RecoveryCodec.END_POOL,
                    RecoveryCodec.RECOVER_SEGMENT,
                    RecoveryCodec.ADOPT_POOLS,
                    RecoveryCodec.POOLS_PAGE -> RecoveryCodec.read(type, reader);
            case CredentialCodec.CREATE, CredentialCodec.EXPIRE, CredentialCodec.REVOKE, CredentialCodec.RESTORE ->
                CredentialCodec.readCommand(type, reader);
            default -> MembershipCommandCodec.read(type, reader);
        };
    }

    private static void writeCreate(ByteWriter writer, CreatePool create) {
        boolean onAnyNode = create.nodes().isEmpty();
        PoolEntryCodec.writeSpec(writer.u8(onAnyNode ? CREATE_POOL : CREATE_POOL_ON), create.spec());
        if (!onAnyNode) {
            ListCodec.write(writer, create.nodes(), ByteWriter::string);
        }
    }

    private static CreatePool readCreateOn(ByteReader reader) {
        PoolSpec spec = PoolEntryCodec.readSpec(reader);
        List<String> nodes = ListCodec.read(reader, 1, ByteReader::string);
        if (nodes.isEmpty()) {
            throw reader.malformed("The command type requires at least one node");
        }
        return new CreatePool(spec, nodes);
    }

    static void writeReclaim(ByteWriter writer, Reclaim reclaim) {
        writeAllocate(writer, reclaim.inUse());
        writer.vint31(reclaim.generation()).vint(reclaim.renewedAtSeconds());
    }

    static Reclaim readReclaim(ByteReader reader) {
        return new Reclaim(readAllocate(reader), reader.vint31(), reader.vint());
    }

    private static void writeAllocate(ByteWriter writer, Allocate allocate) {
        IdentityCodec.write(writer.vint31(allocate.instance()), allocate.holder());
        writeOptional(writer.bytes(allocate.mac()), allocate.requested());
        writer.u8(allocTypeCode(allocate.type())).vint(allocate.ttlSeconds());
        AllocationCodec.writeAttachment(writer, allocate.attachment());
    }

    private static Allocate readAllocate(ByteReader reader) {
        int instance = reader.vint31();
        Identity holder = IdentityCodec.read(reader);
        byte[] mac = reader.bytes();
        Prefix requested = readOptional(reader);
        AllocType type = allocTypeOf(reader.u8());
        return new Allocate(
                instance, holder, mac, requested, type, reader.vint(), AllocationCodec.readAttachment(reader));
    }

    /** Reads a generation other than 0. A command without one has another type, so that each has a single encoding. */
    static int readGeneration(ByteReader reader) {
        int generation = reader.vint31();
        if (generation == 0) {
            throw reader.malformed("The command type requires a generation other than 0");
        }
        return generation;
    }

    private static void writeExpire(ByteWriter writer, Expire expire) {
        writer.vint31(expire.instance()).vint31(expire.units().length);
        for (long unit : expire.units()) {
            writer.vint(unit);
        }
    }

    private static Expire readExpire(ByteReader reader) {
        int instance = reader.vint31();
        long[] units = new long[reader.count(1)];
        for (int i = 0; i < units.length; i++) {
            units[i] = reader.vint();
        }
        return new Expire(instance, units);
    }

    private static void writeForget(ByteWriter writer, ForgetHistory forget) {
        writer.vint31(forget.instance()).vint31(forget.units().length);
        for (int i = 0; i < forget.units().length; i++) {
            writer.vint(forget.units()[i]).vint(forget.ended()[i]);
        }
    }

    private static ForgetHistory readForget(ByteReader reader) {
        int instance = reader.vint31();
        long[] units = new long[reader.count(2)];
        long[] ended = new long[units.length];
        for (int i = 0; i < units.length; i++) {
            units[i] = reader.vint();
            ended[i] = reader.vint();
        }
        return new ForgetHistory(instance, units, ended);
    }

    static void writeOptional(ByteWriter writer, @Nullable Prefix prefix) {
        writer.bool(prefix != null);
        if (prefix != null) {
            PrefixCodec.write(writer, prefix);
        }
    }

    static @Nullable Prefix readOptional(ByteReader reader) {
        return reader.bool() ? PrefixCodec.read(reader) : null;
    }
}
