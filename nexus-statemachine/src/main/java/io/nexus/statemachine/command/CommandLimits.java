package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the field values that a command's encoding allows but an engine cannot apply. An engine that throws stops its
 * replica again on every replay, so a node checks each command before it proposes or forwards it. The check is not part
 * of the engines, because it must also protect the replicas that run an older release.
 *
 * <p>The limits are far above those of the API, which gives the precise errors.
 */
public final class CommandLimits {
    /** The limit of instance and revision numbers, which leaves room to count up from them. */
    private static final int NUMBER_MAX = 1 << 30;

    /** The limit of durations in seconds, and of unit indexes. */
    private static final long UNSIGNED_INT_MAX = 0xffff_ffffL;

    /** The highest segment number that a row key can hold. */
    private static final int SEGMENT_MAX = 0xffff;

    /** The longest name that a reservation row can hold. */
    private static final int CLAIMANT_BYTES_MAX = 512;

    private static final Pattern MAC_NAME = Pattern.compile("(?:\\p{XDigit}{2})*+");

    private CommandLimits() {}

    /** Returns the name of a field that is out of range, or null if the command may be proposed. */
    public static @Nullable String fieldOutOfRange(Command proposed) {
        Command command = SessionCommand.Login.unwrap(DedupCommand.unwrap(proposed));
        if (command instanceof Command.OpenPool open) {
            return check(open.pool());
        } else if (command instanceof SyncCommand.OpenPoolAwaiting open) {
            return check(open.pool());
        } else if (command instanceof Command.CreatePool create) {
            return check(create.spec());
        } else if (command instanceof Command.UpdatePool update) {
            return check(update.spec());
        } else if (command instanceof Command.AdoptPools adopt) {
            return check(adopt.pools());
        } else if (command instanceof PoolsPage page) {
            return check(page.part().pools());
        } else if (command instanceof Command.Reserve reserve) {
            return check(reserve.claimant());
        } else if (command instanceof StaticCommand change) {
            return check(Claimant.subscriber(
                    change instanceof StaticCommand.Move move ? move.successor() : change.subscriber()));
        } else if (command instanceof BindingCommand.KeepBinding keep) {
            return keep.attachment().isPossible() ? null : "gateway_id";
        } else if (command instanceof Command.ReplaceNode replace) {
            return replace.node().nodeId().isEmpty() ? "node_id" : null;
        } else if (command instanceof Command.AdmitNode admit) {
            return admit.node().nodeId().isEmpty() ? "node_id" : null;
        } else if (command instanceof Command.RaiseFeatureLevel raise) {
            return raise.level() > FeatureLevel.HIGHEST ? "level" : null;
        }
        return command instanceof RestoreCommand restore ? check(restore) : null;
    }

    private static @Nullable String check(RestoreCommand command) {
        if (command instanceof RestoreCommand.BeginRestore begin) {
            return begin.cursor() < 0 || begin.cursor() > UNSIGNED_INT_MAX ? "cursor" : check(begin.pool());
        } else if (command instanceof RestoreCommand.PlacePool place) {
            int segment = place.pool().segment();
            return segment < 0 || segment > SEGMENT_MAX ? "segment" : check(place.pool());
        } else if (command instanceof RestoreCommand.RestoreGroup restore) {
            return checkNumbers(restore.group().instance(), restore.group().revision());
        } else if (command instanceof RestoreCommand.RestoreIsp restore) {
            return checkNumbers(0, restore.isp().revision());
        }
        return null;
    }

    private static @Nullable String check(List<PoolEntry> pools) {
        for (PoolEntry pool : pools) {
            String field = check(pool);
            if (field != null) {
                return field;
            }
        }
        return null;
    }

    private static @Nullable String check(PoolEntry pool) {
        String field = checkNumbers(pool.instance(), pool.revision());
        return field != null ? field : check(pool.spec());
    }

    private static @Nullable String checkNumbers(int instance, int revision) {
        if (instance > NUMBER_MAX) {
            return "instance";
        }
        return revision > NUMBER_MAX ? "revision" : null;
    }

    private static @Nullable String check(PoolSpec spec) {
        PoolTerms terms = spec.terms();
        PoolRange range = spec.range();
        if (range != null && range.addresses().first().family() != spec.cidr().family()) {
            return "range";
        } else if (terms.holdSeconds() > UNSIGNED_INT_MAX) {
            return "hold_seconds";
        } else if (terms.quarantineSeconds() > UNSIGNED_INT_MAX) {
            return "quarantine_seconds";
        } else if (terms.declineSeconds() > UNSIGNED_INT_MAX) {
            return "decline_seconds";
        } else if (terms.offerSeconds() > UNSIGNED_INT_MAX) {
            return "offer_seconds";
        } else if (terms.historySeconds() > UNSIGNED_INT_MAX) {
            return "history_seconds";
        }
        return spec.defaultTtlSeconds() < 0 || spec.defaultTtlSeconds() > UNSIGNED_INT_MAX ? "ttl_seconds" : null;
    }

    private static @Nullable String check(Claimant claimant) {
        if (claimant.name().getBytes(StandardCharsets.UTF_8).length > CLAIMANT_BYTES_MAX) {
            return "subscriber_id";
        }
        return claimant.kind() != Claimant.Kind.MAC
                        || MAC_NAME.matcher(claimant.name()).matches()
                ? null
                : "mac";
    }
}
