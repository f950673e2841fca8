package io.nexus.cli.common;

/** Ends a command with a message for the user and an exit code. It carries no stack trace. */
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
