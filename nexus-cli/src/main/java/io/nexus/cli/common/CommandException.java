package io.nexus.cli.common;

/** A command that cannot go on, with what to tell the person and the shell. */
public final class CommandException extends RuntimeException {
    private final ExitCode code;

    public CommandException(ExitCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public ExitCode code() {
        return code;
    }
}
