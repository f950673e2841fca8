/**
 * Applies the calls of BNGs that synchronize, and compares their session tables with their claims.
 *
 * <p>It may use {@code session}, {@code replay}, {@code index}, {@code state}, {@code select}, {@code lease} and {@code recovery}.
 */
@NullMarked
package io.nexus.statemachine.allocator.sync;

import org.jspecify.annotations.NullMarked;
