package io.nexus.cli.command.option;

import io.nexus.api.client.node.HostAndPort;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the address of a node, so that a mistake is named before anything is asked. */
public final class NodeAddress implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
        try {
            return HostAndPort.parse(value.strip()).toString();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
