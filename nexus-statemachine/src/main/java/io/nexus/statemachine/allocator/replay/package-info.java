/**
 * The rules with which log entries of earlier feature levels are replayed, as subclasses of the current rules.
 *
 * <p>A node that was killed, or a follower that lags, can have entries in its log that an earlier release wrote and that
 * it has not applied yet. It must compute the same rows from them as the replicas that applied them under that release,
 * so the results of these classes never change. To change a rule, keep its released form here as an override, which
 * {@code RulesByLevel} selects by the level of the entry or of its segment.
 *
 * <p>It may use {@code session}.
 */
@NullMarked
package io.nexus.statemachine.allocator.replay;

import org.jspecify.annotations.NullMarked;
