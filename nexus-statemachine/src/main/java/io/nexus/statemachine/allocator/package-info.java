/**
 * The deterministic core of a segment. {@link io.nexus.statemachine.allocator.SegmentEngine} applies commands, decides
 * which subscriber holds which address, and returns the changed rows. It uses no clock, no randomness and no I/O other
 * than the rows that it is given. Only the Raft group's apply thread calls it, except where a method says otherwise.
 *
 * <p>This package has only the entry point and the classes that it calls directly. It may use all its subpackages, and each of those uses only
 * the ones before it: {@code session}, {@code replay}, {@code index}, {@code state}, {@code select}, {@code lease},
 * {@code recovery}, {@code sync}, {@code radius}. A value that follows from one row alone, such as the end of a hold, is a method of that
 * row in {@code io.nexus.statemachine.rows}.
 *
 * <p>A unit is the index of an address or prefix in its pool. A unit is free (it has no row), allocated (it has an
 * {@code AllocationRow}), or on hold or quarantined (it has a {@code FormerRow}). A hold gives the last holder a right
 * to return to the unit; a quarantine keeps the unit from other subscribers. A withheld unit is one that the pool never
 * allocates, such as an excluded address.
 */
@NullMarked
package io.nexus.statemachine.allocator;

import org.jspecify.annotations.NullMarked;
