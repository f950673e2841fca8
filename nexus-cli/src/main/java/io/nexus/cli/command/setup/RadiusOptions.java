package io.nexus.cli.command.setup;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.pki.NodeSpec;
import io.nexus.cli.pki.RadiusFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code nexus init} turns on the RADIUS endpoint. */
final class RadiusOptions {
    @Option(
            names = "--radius-clients",
            paramLabel = "CIDR",
            split = ",",
            description = "Serve RADIUS to these source addresses: the BNGs, or in shadow mode the AAA servers.")
    List<String> networks = new ArrayList<>();

    @Option(
            names = "--radius-upstream",
            paramLabel = "HOST[:AUTH:ACCT]",
            split = ",",
            description = "AAA servers in order of preference, which select proxy mode. Default: shadow mode.")
    List<String> upstreams = new ArrayList<>();

    @Option(
            names = "--radius-secret-file",
            paramLabel = "FILE",
            description = "File or pipe with the BNGs' secret. Default: a random secret.")
    @Nullable
    Path secretFile;

    @Option(
            names = "--radius-upstream-secret-file",
            paramLabel = "FILE",
            description = "File or pipe with the secret between the nodes and the AAA servers. Default: the BNGs'.")
    @Nullable
    Path upstreamSecretFile;

    @Option(
            names = "--radius-pool",
            paramLabel = "ID",
            split = ",",
            description = "Pools or pool groups for logins. Default: those of the realm's ISP.")
    List<String> pools = new ArrayList<>();

    @Option(
            names = "--radius-unsigned",
            paramLabel = "SIDE",
            split = ",",
            description = "Who may omit Message-Authenticator: clients, upstreams or both. Default: nobody.")
    List<String> unsigned = new ArrayList<>();

    @Option(
            names = "--radius-listen",
            paramLabel = "NAME=HOST[:PORT]",
            description = "A new node's own address for RADIUS. Accounting uses PORT+1. Default: the node's host, and"
                    + " 1812.")
    List<String> listenAddresses = new ArrayList<>();

    /** Returns the files that the options describe, or null if they describe none. */
    @Nullable
    RadiusFiles files() {
        if (!networks.isEmpty()) {
            return RadiusFiles.create(networks, upstreams, pools, unsigned, secretFile, upstreamSecretFile);
        }
        if (!upstreams.isEmpty()
                || !pools.isEmpty()
                || !unsigned.isEmpty()
                || secretFile != null
                || upstreamSecretFile != null) {
            throw new CommandException(ExitCode.USAGE, "Also give --radius-clients, with the networks of the BNGs.");
        }
        return null;
    }

    boolean selectsShadowMode() {
        return !networks.isEmpty() && upstreams.isEmpty();
    }

    List<NodeSpec> listenAddresses() {
        return listenAddresses.stream().map(NodeSpec::parse).toList();
    }
}
