/**
 * Applies RADIUS logins, accounting reports, BNG restarts and static addresses to the rows. Which line or session a packet
 * belongs to is decided in {@code session}.
 *
 * <p>It may use {@code session}, {@code replay}, {@code index}, {@code state}, {@code select}, {@code lease}, {@code recovery}
 * and {@code sync}.
 */
@NullMarked
package io.nexus.statemachine.allocator.radius;

import org.jspecify.annotations.NullMarked;
