/**
 * Decides which address a request gets, or why it gets none. {@code AddressSelector} states the order. A selector changes no row.
 *
 * <p>It may use {@code session}, {@code legacy}, {@code index} and {@code state}.
 */
@NullMarked
package io.nexus.statemachine.allocator.select;

import org.jspecify.annotations.NullMarked;
