package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.ReportTiming;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The highest feature levels of the main classes on the class path, which may be those of a release. This class asks them at
 * run time, because javac would copy this tree's {@link FeatureLevel#HIGHEST} into the generator. A command's level is below
 * the cluster's if the newest level has not changed its rules.
 */
public final class HighestLevels {
    static final int CLUSTER = IntStream.iterate(FeatureLevel.BASE, FeatureLevel::isSupported, level -> level + 1)
            .max()
            .orElseThrow();
    static final int LOGIN = acceptedBy(level -> new LoginAttempt(
            new LeaseUsage.Binding(AccessLine.UNKNOWN, 1, true, 0, 0),
            Bng.named(""),
            "",
            0,
            1,
            1,
            false,
            level,
            false,
            List.of()));
    static final int REPORT = acceptedBy(level -> new ReportTiming(0, 0, false, level));
    static final int SYNC = acceptedBy(level -> new SyncCommand.Call("bng", 0, 0, List.of(), null, level));
    static final int EXPIRY = acceptedBy(level -> new ExpiryLimits(0, 0, level, false));

    private HighestLevels() {}

    /** Returns the command that selects the newest expiry rules, for an operator who has set the silence limit. */
    public static Command setLimits(long silenceMillis, long graceMillis, boolean isSuspended) {
        return new ExpiryCommand.SetLimits(new ExpiryLimits(silenceMillis, graceMillis, EXPIRY, isSuspended, true));
    }

    private static int acceptedBy(IntConsumer constructor) {
        for (int level = CLUSTER; ; level--) {
            try {
                constructor.accept(level);
                return level;
            } catch (IllegalArgumentException e) {
                if (level == FeatureLevel.BASE) {
                    throw e;
                }
            }
        }
    }
}
