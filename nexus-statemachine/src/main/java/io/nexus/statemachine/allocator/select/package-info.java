/**
 * Decides which address a request gets, or why it gets none. {@code AddressSelector} states the order of the kinds
 * of address, and an index the order within one kind. A selector changes no row.
 *
 * <p>It may use {@code session}, {@code legacy}, {@code index} and {@code state}.
 */
@NullMarked
package io.nexus.statemachine.allocator.select;

import org.jspecify.annotations.NullMarked;
