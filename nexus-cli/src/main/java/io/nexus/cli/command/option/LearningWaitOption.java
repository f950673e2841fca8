package io.nexus.cli.command.option;

import picocli.CommandLine.Option;

/** The option that makes pools without RADIUS wait after lost writes, so that API callers can claim their addresses first. */
public final class LearningWaitOption {
    @Option(
            names = "--wait",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Refuse new allocations for at least this long, even in a pool without RADIUS, so that"
                    + " BNGs can claim their addresses first. The command itself does not wait.")
    public long seconds;
}
