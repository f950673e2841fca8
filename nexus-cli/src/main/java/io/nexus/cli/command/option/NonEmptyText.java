package io.nexus.cli.command.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A text that says of what something is done: empty, as a shell's variable that was never set, it would mean everything. */
public final class NonEmptyText implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("it is empty: give a value, or leave it out");
        }
        return text;
    }
}
