package io.nexus.cli.transfer.source;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;

/** Reports a fault after which a reader cannot go on, such as an open quote or a line above the length limit. */
public final class InvalidFileException extends CommandException {
    /** Reports a fault of the whole file. The message is one or more sentences. */
    public InvalidFileException(String message) {
        super(ExitCode.USAGE, message + " Nothing was imported.");
    }

    public InvalidFileException(RowPosition position, String message) {
        this(position + ": " + message);
    }
}
