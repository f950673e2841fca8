package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.InvalidCellException.require;

import io.nexus.cli.common.TerminalText;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * The address of a row, before its pool is known.
 *
 * @param first the address, or the first address of the prefix
 * @param length the length of the allocation, or 0 if the row leaves it to the pool
 * @param network the subnet, if the row writes the address with the length of its subnet
 */
record StatedAddress(Prefix first, int length, @Nullable Prefix network) {
    /**
     * Parses an address, a prefix, or an address with the length or netmask of its subnet.
     *
     * @param lengthText the cell {@code prefix_length}, which counts if the address has no length
     */
    static StatedAddress parse(String text, String lengthText) {
        int slash = text.indexOf('/');
        int end = slash >= 0 ? slash : text.indexOf(' ');
        Prefix first = require(
                "ip",
                AddressText.parseAddress(end < 0 ? text : text.substring(0, end).strip()));
        int length = end < 0
                ? length("prefix_length", lengthText, first.family())
                : length("ip", text.substring(end + 1).strip(), first.family());
        if (length == 0 || length == first.length()) {
            return new StatedAddress(first, length, null);
        }
        Prefix masked = Prefix.masked(first.family(), first.hi(), first.lo(), length);
        return masked.firstAddress().equals(first)
                ? new StatedAddress(first, length, null)
                : new StatedAddress(first, first.length(), masked);
    }

    /** Parses {@code 24}, {@code /24} or {@code 255.255.255.0}. Empty text is 0. */
    static int length(String field, String text, Family family) {
        if (text.indexOf('.') == text.lastIndexOf('.')) {
            return (int) CellText.number(field, text.startsWith("/") ? text.substring(1) : text, family.bits());
        }
        Parsed<Prefix> mask = AddressText.parseAddress(text);
        if (mask.isOk() && mask.get().family() == Family.IPV4) {
            int bits = (int) mask.get().lo();
            if (Integer.bitCount(bits) + Integer.numberOfTrailingZeros(bits) == Integer.SIZE) {
                return Integer.bitCount(bits);
            }
        }
        throw new InvalidCellException(field, TerminalText.quote(text) + " is neither a prefix length nor a netmask.");
    }

    @Override
    public String toString() {
        return length == 0 || length == first.length() ? first.address() : first.address() + "/" + length;
    }
}
