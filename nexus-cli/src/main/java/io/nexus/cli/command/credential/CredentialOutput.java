package io.nexus.cli.command.credential;

import io.nexus.api.v1.CredentialChange;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import java.util.concurrent.TimeUnit;

/** The output that the {@code nexus key} commands share. */
final class CredentialOutput {
    private CredentialOutput() {}

    /** Prints a change as JSON or as the given sentence, and warns about the nodes that have not confirmed it. */
    static void report(ServerOptions server, CredentialChange change, String sentence) {
        if (server.json()) {
            server.show(change);
        } else {
            server.print(sentence);
        }
        warnIfUnconfirmed(server, change);
    }

    static void warnIfUnconfirmed(ServerOptions server, CredentialChange change) {
        if (change.getUnconfirmedNodesCount() > 0) {
            warn(
                    server,
                    "The change is committed, but not confirmed by "
                            + String.join(", ", change.getUnconfirmedNodesList())
                            + ". A node applies it only when it catches up. See `nexus status`.");
        }
    }

    static void warn(ServerOptions server, String message) {
        hint(server, "warning: " + message);
    }

    /** Prints to standard error, so that standard output holds only the result. */
    static void hint(ServerOptions server, String message) {
        server.err().println(message);
        server.err().flush();
    }

    static String time(long unixMillis) {
        return Texts.time(Math.max(1, TimeUnit.MILLISECONDS.toSeconds(unixMillis)));
    }
}
