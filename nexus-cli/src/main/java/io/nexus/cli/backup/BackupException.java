package io.nexus.cli.backup;

/** Reports that a backup cannot be made or restored. The message is written for the operator. */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean stale;

    public BackupException(String message) {
        this(message, false);
    }

    private BackupException(String message, boolean stale) {
        super(message);
        this.stale = stale;
    }

    /** Creates the exception for a node whose replicas may lack committed writes. */
    static BackupException stale(String message) {
        return new BackupException(message, true);
    }

    /** Returns whether a retry, later or on another node, may succeed. */
    public boolean stale() {
        return stale;
    }
}
