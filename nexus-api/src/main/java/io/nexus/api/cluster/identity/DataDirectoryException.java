package io.nexus.api.cluster.identity;

/** A data directory that this process must not start on. The message is a sentence for the operator. */
public final class DataDirectoryException extends RuntimeException {
    private final boolean configured;

    public DataDirectoryException(String message) {
        super(message);
        this.configured = false;
    }

    DataDirectoryException(String message, Throwable cause) {
        super(message, cause);
        this.configured = false;
    }

    private DataDirectoryException(String message, boolean configured) {
        super(message);
        this.configured = configured;
    }

    /** The directory is as it should be; the configuration says something else than when it was made. */
    public static DataDirectoryException otherConfiguration(String message) {
        return new DataDirectoryException(message, true);
    }

    /** Another process has run with this node's id on another copy of the data directory, as a peer reports. */
    public static DataDirectoryException supersededCopy(String peerName) {
        return new DataDirectoryException(
                "This data directory is an outdated copy: node " + peerName + " has seen this node run"
                        + " on a newer one. Run the node on the newest copy only. If that copy is lost, see \"Change a node's"
                        + " address\" in docs/operations/membership.md.");
    }

    /** True if another configuration mends it; false if something is wrong with the directory. */
    public boolean byConfiguration() {
        return configured;
    }
}
