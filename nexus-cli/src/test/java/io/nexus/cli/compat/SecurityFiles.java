package io.nexus.cli.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A directory from {@code nexus init} for the nodes n1 and n2, with the keys and certificates of some clients. Its CA
 * signs nothing but these test certificates.
 */
record SecurityFiles(Path directory) {
    /** The longest validity, which ends together with the leases of the {@link Workload}. */
    private static final String DAYS = "--days=3650";

    /** Writes the directory, and stores the clients' credentials in the caller's node. */
    void create(Caller caller) throws IOException {
        requireOffline("init", DAYS, "--data-dir=/var/lib/nexus", "--node=n1=127.0.0.1", "--node=n2=127.0.0.1");
        for (String client : new String[] {"portal", "stolen"}) {
            requireOffline("cert", "client", DAYS, client);
            caller.requireCommand("nexus key create --role reader --certificate", client);
        }
        requireOffline("cert", "revoke", "stolen");
        Files.writeString(key("bng"), caller.requireCommand("nexus key create bng --role bng --pool homes"));
        Files.writeString(key("south"), caller.requireCommand("nexus key create south --role bng --bng south"));
        Files.writeString(key("timer"), caller.requireCommand("nexus key create timer --role listing"));
        Files.writeString(key("leaked"), caller.requireCommand("nexus key create leaked --role bng"));
        caller.requireCommand("nexus key revoke leaked");
    }

    /** Runs a command that works on the directory alone. */
    void requireOffline(String... words) {
        Caller.requireOffline(
                Stream.concat(Stream.of(words), Stream.of("--dir=" + directory)).toList());
    }

    Path configuration(String node) {
        return directory.resolve(node).resolve("config.yaml");
    }

    /** Returns the profile of {@code admin} or of a client with a certificate. */
    Path profile(String client) {
        return directory.resolve(client).resolve("profile.yaml");
    }

    Path key(String client) {
        return directory.resolve(client + ".api-key");
    }

    Path ca() {
        return directory.resolve("ca.crt");
    }
}
