package io.nexus.cli.common;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.client.call.Failure;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Ends a command with a message for the user and an exit code. It carries no stack trace. */
public class CommandException extends RuntimeException {
    private final ExitCode code;

    public CommandException(ExitCode code, String message) {
        this(code, message, null);
    }

    public CommandException(ExitCode code, String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
        this.code = code;
    }

    /**
     * Reports the failure of a gRPC stub.
     *
     * @param code the exit code, unless the node refused the credentials or limited their rate
     */
    public static CommandException of(StatusRuntimeException failure, ExitCode code) {
        Status status = failure.getStatus();
        String reason = Failure.of(failure, true).reason();
        return new CommandException(
                Failure.isAccessDenied(reason)
                        ? ExitCode.DENIED
                        : reason.equals(Failure.RATE_LIMITED) ? ExitCode.UNAVAILABLE : code,
                Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name()),
                failure);
    }

    public ExitCode code() {
        return code;
    }
}
