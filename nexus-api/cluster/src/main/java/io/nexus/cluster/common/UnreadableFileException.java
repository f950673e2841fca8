package io.nexus.cluster.common;

import java.io.IOException;

/**
 * A read of an open file has failed. A disk reports a bad sector in this way, and ZFS and Btrfs a wrong checksum, so the
 * caller must treat the file like one with damaged content. Java does not pass on the errno, and its text depends on the
 * locale, so every failed read counts.
 */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final byte[] readablePart;

    UnreadableFileException(byte[] readablePart, IOException cause) {
        super(cause.getMessage(), cause);
        this.readablePart = readablePart;
    }

    /** Returns the bytes from the start of the file up to the failed read. */
    public byte[] readablePart() {
        return readablePart.clone();
    }
}
