package io.nexus.cli.command.option;

import io.nexus.statemachine.model.TypedAddresses;
import picocli.CommandLine.ITypeConverter;

/** Rewrites a pasted address or prefix into the API's notation. The node validates the result. */
public final class AddressConverter implements ITypeConverter<String> {
    /** Leaves a blank text for the node to refuse, because an empty one would mean any address. */
    @Override
    public String convert(String text) {
        String normalized = TypedAddresses.normalize(text);
        return normalized.isEmpty() ? text : normalized;
    }
}
