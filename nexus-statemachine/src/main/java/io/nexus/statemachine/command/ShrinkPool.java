package io.nexus.statemachine.command;

/**
 * Completes the shrink of a pool. The caller proposes it twice, in this order:
 *
 * <ul>
 *   <li>The pool's segment accepts it if no allocation lies outside the remaining range. The segment then stops serving
 *       the removed range, unless a later revision of the pool includes it again.
 *   <li>The meta group makes the remaining range the pool's CIDR and returns the entry.
 * </ul>
 *
 * <p>Both reject any other revision with POOL_CHANGED.
 *
 * @param revision the pool revision that defines the remaining range
 */
public record ShrinkPool(int instance, int revision) implements Command.Extension {}
