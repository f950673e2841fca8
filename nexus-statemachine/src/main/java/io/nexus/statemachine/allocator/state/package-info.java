/**
 * A segment's state ({@code SegmentState}, {@code PoolState}) and one batch's changes to it ({@code BatchTransaction}). What
 * holds for every command belongs here: when a lease may expire, what its end leaves behind, its history, and the texts
 * of rejections.
 *
 * <p>It may use {@code session}, {@code replay} and {@code index}.
 */
@NullMarked
package io.nexus.statemachine.allocator.state;

import org.jspecify.annotations.NullMarked;
