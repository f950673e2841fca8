/**
 * Applies the commands that repair a segment: restores, the adoption of orphans, learning and reclaims after lost writes, and
 * clock corrections.
 *
 * <p>It may use {@code session}, {@code replay}, {@code index}, {@code state}, {@code select} and {@code lease}.
 */
@NullMarked
package io.nexus.statemachine.allocator.recovery;

import org.jspecify.annotations.NullMarked;
