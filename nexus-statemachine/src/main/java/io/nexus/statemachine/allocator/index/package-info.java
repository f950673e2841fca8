/**
 * The bitmaps and indexes that derive from a segment's rows. {@code UnitBitmap} finds a free address or prefix. An index
 * answers a question quickly, and neither decides a command nor writes a row. An index also keeps its units in order: {@code HoldIndex}
 * sorts the held and suspect addresses for reuse.
 *
 * <p>It may use {@code session} and {@code replay}.
 */
@NullMarked
package io.nexus.statemachine.allocator.index;

import org.jspecify.annotations.NullMarked;
