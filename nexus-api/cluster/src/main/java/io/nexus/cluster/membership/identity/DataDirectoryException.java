package io.nexus.cluster.membership.identity;

/** Thrown when this process must not run with its data directory. The message is written for the operator. */
public final class DataDirectoryException extends RuntimeException {
    private final boolean configurationError;

    public DataDirectoryException(String message) {
        super(message);
        this.configurationError = false;
    }

    DataDirectoryException(String message, Throwable cause) {
        super(message, cause);
        this.configurationError = false;
    }

    private DataDirectoryException(String message, boolean configurationError) {
        super(message);
        this.configurationError = configurationError;
    }

    /** Creates an exception for a directory that is intact but does not match the configuration. */
    public static DataDirectoryException configurationMismatch(String message) {
        return new DataDirectoryException(message, true);
    }

    /** Another process has run with this node's id on another copy of the data directory, as a peer reports. */
    public static DataDirectoryException supersededCopy(String peerName) {
        return new DataDirectoryException(
                "This data directory is an outdated copy: node " + peerName + " has seen this node run"
                        + " on a newer one. Run the node on the newest copy only. If that copy is lost, see \"Change a node's"
                        + " address\" in docs/operations/membership.md.");
    }

    /** Returns true if changing the configuration fixes the problem, and false if the directory itself is at fault. */
    public boolean isConfigurationError() {
        return configurationError;
    }
}
