/**
 * Decides which address a request gets, or why it gets none. {@code AddressSelector} states the order of the kinds
 * of address. Within one kind, {@code PoolState.nextFree} orders the free addresses by the pool's policy, and
 * {@code HoldIndex} the held and suspect ones. A selector changes no row.
 *
 * <p>It may use {@code session}, {@code replay}, {@code index} and {@code state}.
 */
@NullMarked
package io.nexus.statemachine.allocator.select;

import org.jspecify.annotations.NullMarked;
