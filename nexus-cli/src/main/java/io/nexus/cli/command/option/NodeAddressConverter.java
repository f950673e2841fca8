package io.nexus.cli.command.option;

import io.nexus.api.client.node.HostAndPort;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Validates a {@code HOST:PORT} argument, so that a mistake is reported before any connection is made. */
public final class NodeAddressConverter implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
        try {
            return HostAndPort.parse(value.strip()).toString();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
