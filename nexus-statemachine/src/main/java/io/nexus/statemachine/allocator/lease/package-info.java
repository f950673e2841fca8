/**
 * Applies the API's commands on leases, reservations, blocks and pools, such as {@code Allocate}, {@code Renew} and
 * {@code Release}.
 *
 * <p>It may use {@code session}, {@code replay}, {@code index}, {@code state} and {@code select}.
 */
@NullMarked
package io.nexus.statemachine.allocator.lease;

import org.jspecify.annotations.NullMarked;
