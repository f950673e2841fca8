package io.nexus.cli.command.credential;

import picocli.CommandLine.Command;

/** Groups the {@code nexus key} commands. */
@Command(
        name = "key",
        description = "Manage API keys and the other credentials of clients.",
        subcommands = {
            KeyCreateCommand.class,
            KeyListCommand.class,
            KeyExpireCommand.class,
            KeyRevokeCommand.class,
            KeyGenerateCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus key create bng-1 --role bng --bng bng-1 --pool homes"})
public final class KeyCommand {}
