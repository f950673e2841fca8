package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.session.AccountingRule;
import io.nexus.statemachine.allocator.session.ClassRule;
import io.nexus.statemachine.allocator.session.GrantRule;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.allocator.session.LoginRule;
import io.nexus.statemachine.allocator.session.ReclaimRule;
import io.nexus.statemachine.allocator.session.ReleaseRule;
import io.nexus.statemachine.allocator.session.ReportRule;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.RuleListener.SuspectEvent;
import io.nexus.statemachine.allocator.session.SupersedeRule;
import io.nexus.statemachine.allocator.session.TableRule;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.Rows;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the named session and claim rules and the causes of suspicion that decide nothing in a set of logs. */
final class RuleCoverage implements RuleListener {
    /** Only a login of feature level 1 compares lines by similarity, or counts all lines of a name before it allocates. */
    private static final Set<Enum<?>> LEVEL_1_ONLY = Set.of(LineRule.SIMILAR_LINE, LoginRule.TOO_MANY_LINES);

    private final Set<Enum<?>> missing = new LinkedHashSet<>();
    private boolean isAtHighestLevel;

    private RuleCoverage() {
        Stream.<Enum<?>[]>of(
                        LineRule.values(),
                        LoginRule.values(),
                        ReportRule.values(),
                        AccountingRule.values(),
                        ClassRule.values(),
                        SupersedeRule.values(),
                        TableRule.values(),
                        ReleaseRule.values(),
                        ReclaimRule.values(),
                        GrantRule.values(),
                        Suspicion.Cause.values(),
                        SuspectEvent.values())
                .forEach(constants -> Collections.addAll(missing, constants));
        missing.removeAll(LEVEL_1_ONLY);
    }

    /** Replays the logs, and returns names such as {@code LineRule.SAME_MAC}. Logins and reports count only at their highest level. */
    static List<String> missingFrom(List<CommandLog> logs) {
        RuleCoverage coverage = new RuleCoverage();
        logs.stream().takeWhile(log -> !coverage.missing.isEmpty()).forEach(coverage::replay);
        return coverage.missing.stream()
                .map(rule -> rule.getDeclaringClass().getSimpleName() + "." + rule)
                .toList();
    }

    @Override
    public void decided(Enum<?> rule, String subscriber, String sessionId, Prefix address) {
        if (isAtHighestLevel) {
            missing.remove(rule);
        }
    }

    @Override
    public void onSuspect(SuspectEvent event, Suspicion suspicion, String poolId, Prefix address) {
        missing.remove(event);
        missing.remove(suspicion.cause());
    }

    private void replay(CommandLog log) {
        Replica replica = new Replica(log.segment(), this);
        for (CommandLog.Entry entry : log.entries()) {
            Batch batch = entry.decodedBatch();
            isAtHighestLevel = batch.commands().stream()
                    .map(envelope -> DedupCommand.unwrap(envelope.command()))
                    .noneMatch(RuleCoverage::selectsOlderRules);
            replica.apply(batch);
            if (batch.commands().stream()
                    .anyMatch(envelope -> ClaimCommand.Call.in(envelope.command()) != null
                            || envelope.command() instanceof SyncCommand)) {
                noteStoredCauses(replica.rows());
            }
        }
    }

    /** The listener does not hear of a probable end. */
    private void noteStoredCauses(Rows rows) {
        rows.scan(RowKeys.allOf(RowKeys.ALLOCATION), (key, value) -> {
            Suspicion suspicion = UnitRow.decode(value).suspicion();
            if (suspicion != null) {
                missing.remove(suspicion.cause());
            }
        });
    }

    private static boolean selectsOlderRules(Command command) {
        int level = command.requiredFeatureLevel();
        return (command instanceof SessionCommand.Login && level < HighestLevels.LOGIN)
                || (command instanceof SessionCommand.Report && level < HighestLevels.REPORT);
    }
}
