package io.nexus.cli.command.setup;

import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.pki.CertificateStore;
import picocli.CommandLine.Option;

/** The {@code --days} option of the commands that issue certificates. */
final class ValidityOption {
    private static final int DAYS_MAX = 3650;

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            converter = DurationConverter.Days.class,
            defaultValue = "" + CertificateStore.DEFAULT_DAYS,
            description = "Validity of new certificates, 1 to " + DAYS_MAX
                    + ". It ends no later than the CA's. Default: ${DEFAULT-VALUE}.")
    int days;

    int days() {
        if (days < 1 || days > DAYS_MAX) {
            throw new CommandException(ExitCode.USAGE, "--days must be from 1 to " + DAYS_MAX + ".");
        }
        return days;
    }
}
