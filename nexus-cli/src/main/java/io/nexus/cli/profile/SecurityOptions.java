package io.nexus.cli.profile;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS and credential options. No option takes a secret, because other users can see a process's arguments. */
public final class SecurityOptions {
    @Option(
            names = "--profile",
            paramLabel = "FILE",
            description = "Profile with addresses and credentials, or its directory. Default: $NEXUS_PROFILE or"
                    + " ~/.config/nexus/profile.yaml.")
    @Nullable
    Path profile;

    @Option(names = "--tls", description = "Use TLS with the system's CA certificates.")
    boolean tls;

    @Option(names = "--tls-ca", paramLabel = "FILE", description = "Use TLS with these CA certificates.")
    @Nullable
    Path ca;

    @Option(names = "--tls-crl", paramLabel = "FILE", description = "Refuse the nodes in this revocation list.")
    @Nullable
    Path crl;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Client certificate.")
    @Nullable
    Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Private key of the client certificate.")
    @Nullable
    Path key;

    @Option(
            names = "--api-key-file",
            paramLabel = "FILE",
            description = "File with an API key. Default: the key in $NEXUS_API_KEY.")
    @Nullable
    Path apiKeyFile;
}
