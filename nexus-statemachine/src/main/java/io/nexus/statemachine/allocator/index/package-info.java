/**
 * The bitmaps and indexes that derive from a segment's rows. {@code UnitBitmap} finds a free address or prefix. An index
 * answers a question quickly, and neither decides a command nor writes a row.
 *
 * <p>It may use {@code session} and {@code legacy}.
 */
@NullMarked
package io.nexus.statemachine.allocator.index;

import org.jspecify.annotations.NullMarked;
