package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.SessionReport;
import java.util.List;

/**
 * Commands that tie leases to access lines and RADIUS sessions.
 *
 * <p>A lease's row stores its line and sessions, so backup, recovery and repair need no separate row type for them. A
 * second line of one subscriber holds its lease under the same subscriber id with an IAID, so lookups by user name
 * still find it.
 *
 * <p>Each login attempt adds its own pending entry, so a rollback cannot undo a retransmission that succeeded. A login
 * does not end the device's earlier sessions, because per-family logins and multilink bundles look the same. Each Stop
 * is remembered for the deduplication window, so a late report claims no login and takes no free address.
 */
public sealed interface SessionCommand extends Command.Extension {
    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_1;
    }

    /**
     * Applies an allocation step for a login, and records the login in the lease. The engine rejects the command with
     * VERSION_MISMATCH, and changes nothing, if the step's identity does not fit the line: the proposer then tries
     * another.
     *
     * @param step an Allocate, Offer, TakeBinding or KeepBinding
     */
    record Login(Command step, LoginAttempt attempt) implements SessionCommand {
        public Login {
            if (!(step instanceof Command.Allocate
                    || step instanceof Command.Offer
                    || step instanceof BindingCommand.TakeBinding
                    || step instanceof BindingCommand.KeepBinding)) {
                throw new IllegalArgumentException(
                        "Login cannot wrap " + step.getClass().getSimpleName());
            }
        }

        @Override
        public int requiredFeatureLevel() {
            return attempt.isRenewal() ? FeatureLevel.LEVEL_5 : attempt.featureLevel();
        }

        /** The step of a login, an {@link ImportAllocation} or a {@link ReleaseUnused}; any other command as it is. */
        public static Command unwrap(Command command) {
            if (command instanceof ImportAllocation imported) {
                return imported.step();
            } else if (command instanceof ReleaseUnused unused) {
                return unused.step();
            }
            return command instanceof Login login ? login.step : command;
        }
    }

    /** Takes a rejected login out of the subscriber's leases in the pool, and ends those that nothing else uses. */
    record RollBackLogin(int instance, String subscriber, long attempt) implements SessionCommand {}

    /**
     * Applies an accounting report to every lease of the pool that its session uses. Returns {@link Outcome.Reported}.
     *
     * @param named the units that the packet's addresses overlap, and each of its prefixes that spans several units
     * @param taggedUnit the unit that the Class attribute names; {@link #NO_UNIT} if none
     * @param namesOthers the packet names an address of this pool's kind that lies elsewhere
     * @param isOutdated the packet is older than a lease time, so it does not show that an address is in use now
     */
    record Report(
            int instance,
            SessionReport report,
            List<Prefix> named,
            long taggedUnit,
            boolean namesOthers,
            boolean isOutdated,
            long leaseSeconds)
            implements SessionCommand {
        public static final long NO_UNIT = -1;

        public Report {
            named = List.copyOf(named);
            if (leaseSeconds < 1 || leaseSeconds > PoolRules.TTL_SECONDS_MAX || taggedUnit < NO_UNIT) {
                throw new IllegalArgumentException("lease time or unit of an accounting packet out of range");
            }
        }

        @Override
        public int requiredFeatureLevel() {
            return report.requiredFeatureLevel();
        }
    }

    /** Returns {@link Outcome.BngsFound}: the BNGs with sessions in the pool that share an attribute with this one. */
    record FindBngs(int instance, Bng like) implements SessionCommand {}

    /**
     * Ends the sessions that a BNG had before it restarted, and the leases that nothing else uses. One command looks at
     * a bounded number of units and returns {@link Outcome.ReleasedPart}. A repetition ends nothing that was used
     * since.
     *
     * @param bng exactly as {@link FindBngs} returned it
     * @param isUnbound instead, ends the leases without a line whose gateway id is the name of {@code bng}
     * @param eventMillis the packet's Event-Timestamp, which spares the sessions that reported later; 0 for none. It needs
     *     feature level 2.
     * @param isDoubtful the sessions may go on, as after any Accounting-On, so each address is withheld for a while; needs feature level 3
     */
    record EndBngSessions(
            int instance,
            Bng bng,
            boolean isUnbound,
            long restartedAtMillis,
            long fromUnit,
            long eventMillis,
            boolean isDoubtful)
            implements SessionCommand {

        @Override
        public int requiredFeatureLevel() {
            return isDoubtful ? FeatureLevel.LEVEL_3 : eventMillis == 0 ? FeatureLevel.LEVEL_1 : FeatureLevel.LEVEL_2;
        }

        public EndBngSessions {
            if (eventMillis < 0 || eventMillis > Expiry.MILLIS_MAX) {
                throw new IllegalArgumentException("event time out of range: " + eventMillis);
            }
            if (fromUnit < 0) {
                throw new IllegalArgumentException("first unit out of range: " + fromUnit);
            }
        }
    }
}
