package io.nexus.cli.command.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a DHCPv6 IAID, 0 to 4294967295 (RFC 8415, section 21.4), into an int with the same bits. */
public final class IaidConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        try {
            return Integer.parseUnsignedInt(text);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a number from 0 to 4294967295.");
        }
    }
}
