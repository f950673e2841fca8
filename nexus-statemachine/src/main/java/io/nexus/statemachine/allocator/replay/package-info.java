/**
 * What the released feature levels do differently, as subclasses of today's rules. Old logs replay by them, so their results
 * never change. To change a rule, keep its released form here as an override; {@code RulesByLevel} selects it.
 *
 * <p>It may use {@code session}.
 */
@NullMarked
package io.nexus.statemachine.allocator.replay;

import org.jspecify.annotations.NullMarked;
