package io.nexus.cli.backup;

/** Reports that a backup cannot be made or restored. The message is written for the operator. */
public final class BackupFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean stale;

    public BackupFailure(String message) {
        this(message, false);
    }

    private BackupFailure(String message, boolean stale) {
        super(message);
        this.stale = stale;
    }

    /** Creates the exception for a node whose replicas may lack committed writes. */
    static BackupFailure stale(String message) {
        return new BackupFailure(message, true);
    }

    /** Returns whether a retry, later or on another node, may succeed. */
    public boolean stale() {
        return stale;
    }
}
