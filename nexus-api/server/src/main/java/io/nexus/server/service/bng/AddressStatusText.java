package io.nexus.server.service.bng;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressStatus;
import io.nexus.api.v1.AddressWait;
import io.nexus.api.v1.TableWait;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.server.service.directory.UnitCounts.Wait;
import io.nexus.server.service.directory.UnitStatus;
import io.nexus.server.service.directory.UnitStatus.State;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.OptInRow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Tells an operator in which {@linkplain UnitStatus state} addresses are, and for the withheld ones also why, for which BNG, until when,
 * and which command ends the wait. Reads only memory.
 *
 * @param mayName whether the caller may know the BNG with this name
 */
public record AddressStatusText(PoolDirectory directory, Scope scope, Predicate<String> mayName) {
    private static final int LISTED_MAX = 8;

    private static final Comparator<AddressWait> LARGEST_FIRST = Comparator.comparingLong(AddressWait::getAddresses)
            .reversed()
            .thenComparing(AddressWait::getPoolId)
            .thenComparing(AddressWait::getCause)
            .thenComparing(AddressWait::getBng);

    /** A limited caller may lack the right to list BNGs, so it gets no names. */
    public AddressStatusText(PoolDirectory directory, Scope scope) {
        this(directory, scope, name -> scope.isUnlimited());
    }

    /** Returns the sums over the pools, with their largest waits. */
    public AddressCounts counts(List<PoolEntry> pools) {
        UnitCounts total = UnitCounts.NONE;
        List<AddressWait> waits = new ArrayList<>();
        for (PoolEntry pool : pools) {
            UnitCounts counts = directory.unitCounts(pool);
            total = total.plus(new UnitCounts(counts.byCause(), List.of()));
            Map<UnitStatus, Wait> byVisibleBng = new HashMap<>();
            for (Wait wait : counts.waits()) {
                UnitStatus last =
                        withBng(pool, wait.last(), mayName.test(wait.last().bng()));
                byVisibleBng.merge(last.until(0), new Wait(last, wait.firstEndSeconds(), wait.units()), Wait::plus);
            }
            // Only the listed waits get a text, so that a flood of refusals stays cheap with hundreds of BNGs.
            byVisibleBng.values().stream()
                    .sorted(Comparator.comparingLong((Wait wait) -> -wait.units())
                            .thenComparing(wait -> wait.last().bng()))
                    .limit(LISTED_MAX)
                    .forEach(wait -> waits.add(describe(pool, wait)));
        }
        return numbers(total).toBuilder()
                .addAllWithheldFor(
                        waits.stream().sorted(LARGEST_FIRST).limit(LISTED_MAX).toList())
                .build();
    }

    /** Returns the counts without their waits. */
    public static AddressCounts numbers(UnitCounts counts) {
        return AddressCounts.newBuilder()
                .setLeased(counts.of(State.LEASED))
                .setReserved(counts.of(State.RESERVED))
                .setWithheld(counts.of(State.WITHHELD))
                .setFree(counts.of(State.FREE))
                .setUsed(counts.used())
                .build();
    }

    /** Whoever may read a unit may also read the BNG in its row. */
    public AddressStatus status(PoolEntry pool, UnitStatus unit) {
        UnitStatus status = withBng(pool, unit, true);
        boolean hasCause = status.state() == State.RESERVED || status.state() == State.WITHHELD;
        return AddressStatus.newBuilder()
                .setState(status.state().name())
                .setCause(hasCause ? causeName(status) : "")
                .setBng(status.bng())
                .setUntilMs(status.untilSeconds() * 1_000)
                .setCommand(command(pool, status))
                .build();
    }

    /** Returns the wait as a sentence that also names the pool if the reader has asked about several. */
    public static String sentence(AddressWait wait, boolean namesPool) {
        return (namesPool ? "In pool " + wait.getPoolId() + ", " : "") + wait.getSummary();
    }

    /** Returns the sentence that offers a command of a {@link AddressWait}. */
    public static String remedy(String command) {
        return "`" + command + "` ends the wait, at the risk of duplicate addresses.";
    }

    /** A wait for tables belongs to the whole pool, so no row of the unit names its BNG. */
    private UnitStatus withBng(PoolEntry pool, UnitStatus status, boolean showsBngOfRow) {
        String bng = switch (status.cause()) {
            case SESSION_TABLES -> {
                OptInRow slowest = OptInStatus.of(pool, directory).slowest();
                yield slowest != null && mayName.test(slowest.label()) ? slowest.label() : "";
            }
            case NEW_RANGE -> {
                TableWait wait = TableWaitStatus.of(pool, directory, scope);
                yield wait == null || wait.getBngsCount() == 0 ? "" : wait.getBngs(0);
            }
            default -> showsBngOfRow ? status.bng() : "";
        };
        return new UnitStatus(status.cause(), status.suspicion(), bng, status.untilSeconds());
    }

    private static AddressWait describe(PoolEntry pool, Wait wait) {
        UnitStatus last = wait.last();
        String until = "until " + Instant.ofEpochSecond(last.untilSeconds())
                + (wait.firstEndSeconds() == last.untilSeconds()
                        ? ""
                        : " (the first until " + Instant.ofEpochSecond(wait.firstEndSeconds()) + ")");
        String them = wait.units() == 1 ? "it" : "them";
        String clause = switch (last.cause()) {
            case NEW_RANGE ->
                last.bng().isEmpty()
                        ? "until the pool's BNGs have sent accounting, because their sessions may use its new range"
                        : "until the BNG's next session table, because its sessions may use the pool's new range";
            case SESSION_TABLES -> "until two session tables show that no session uses " + them;
            case CLAIM -> "until the BNG shows that no session uses " + them;
            case SUSPECT -> until + ", because a session may still use " + them + " (" + causeName(last) + ")";
            case STRICT_HOLD -> until + ", because of a strict hold";
            case DECLINE -> until + ", because a client has declined " + them;
            case CONFLICT -> until + ", because a second device may use " + them;
            default -> until + ", because of a quarantine";
        };
        return AddressWait.newBuilder()
                .setPoolId(pool.spec().id())
                .setAddresses(wait.units())
                .setCause(causeName(last))
                .setBng(last.bng())
                .setFirstEndMs(wait.firstEndSeconds() * 1_000)
                .setLastEndMs(last.untilSeconds() * 1_000)
                .setCommand(command(pool, last))
                .setSummary((wait.units() == 1 ? "1 address is" : wait.units() + " addresses are") + " withheld "
                        + (last.bng().isEmpty() ? "" : "for BNG " + last.bng() + " ") + clause + ".")
                .build();
    }

    private static String causeName(UnitStatus status) {
        return status.suspicion() == null
                ? status.cause().name()
                : status.suspicion().name();
    }

    /**
     * Returns the empty text if no command ends the wait, or if the command would need a name that the caller may not know. A claim gets no
     * command either, because a BNG that calls settles its claims by itself, and the wait may protect the session of a standby.
     */
    private static String command(PoolEntry pool, UnitStatus status) {
        String id = pool.spec().id();
        String bng = status.bng();
        return switch (status.cause()) {
            // In a shrinking pool, the command frees only the addresses that the pool gives up.
            case SUSPECT ->
                pool.spec().extent().shrinksTo() != null
                        ? ""
                        : Remedy.nexus("pool release-suspects").operand(id).text();
            case DECLINE -> Remedy.nexus("pool release-declined").operand(id).text();
            case NEW_RANGE -> bng.isEmpty() ? TableWaitStatus.resumeCommand(id) : TableWaitStatus.waiveCommand(id, bng);
            case SESSION_TABLES ->
                bng.isEmpty()
                        ? ""
                        : Remedy.nexus("bng opt-out")
                                .operand(bng)
                                .option("--pool", id)
                                .text();
            default -> "";
        };
    }
}
