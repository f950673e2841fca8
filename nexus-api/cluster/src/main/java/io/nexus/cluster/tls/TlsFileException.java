package io.nexus.cluster.tls;

import java.nio.file.Path;

/** A certificate, key or CRL file cannot be used. The message names the file, the cause and the remedy. */
public final class TlsFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the message "FILE problem", so the problem starts with a verb. */
    public TlsFileException(Path file, String problem) {
        super(file + " " + problem);
    }
}
