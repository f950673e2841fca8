package io.nexus.cluster.peer;

/** Gives tests of other packages access to the log of refused messages, whose limit all tests in a JVM share. */
public final class RefusedMessageLogs {
    private RefusedMessageLogs() {}

    /** Forgets the lines that earlier tests have logged. */
    public static void resetLimit() {
        RefusedMessageLog.SHARED.startMinute(System.nanoTime());
    }
}
