package io.nexus.cli.command.option;

import picocli.CommandLine.Option;

/** The option that confirms a change of pools, pool groups or ISPs which the cluster would refuse with UNSAFE_CHANGE. */
public final class ForceOption {
    @Option(names = "--force", description = "Make the change even if logins then get no address.")
    public boolean isSet;
}
