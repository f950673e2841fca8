package io.nexus.cli.command.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Rejects an empty argument. An empty filter matches everything, so an unset shell variable could otherwise widen a
 * command such as {@code release}.
 */
public final class NonEmptyConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("it is empty. Give a value or omit the argument.");
        }
        return text;
    }
}
