package io.nexus.cli.output;

/** Detects whether a person watches the command, who then gets colors and progress bars. */
public final class Terminal {
    private Terminal() {}

    @SuppressWarnings("SystemConsoleNull") // Console.isTerminal() needs Java 22.
    public static boolean isAttached() {
        return System.console() != null;
    }
}
