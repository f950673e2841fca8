package io.nexus.cli.command.credential;

import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CredentialInfo;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.ListCredentialsRequest;
import io.nexus.api.v1.ListCredentialsResponse;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code nexus key list}. */
@Command(
        name = "list",
        description = {
            "List all credentials, including expired and revoked ones.",
            "A key is identified by the first 8 hex digits of its SHA-256 hash. Names that start with config- are the"
                    + " keys in the responding node's security.admin_key_hashes."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus key list"})
final class KeyListCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        ListCredentialsResponse all = fetch(server, server.servers(), freshness.consistency());
        if (server.json()) {
            server.show(all);
        } else if (all.getCredentialsCount() == 0) {
            server.print("There are no credentials. Create one with `nexus key create NAME --role ROLE`.");
        } else {
            server.show(table(all.getCredentialsList()));
        }
        return ExitCode.OK.code();
    }

    /** Fetches all pages of the list from one of the given nodes. */
    static ListCredentialsResponse fetch(ServerOptions server, List<String> nodes, Consistency consistency) {
        ListCredentialsResponse.Builder all = ListCredentialsResponse.newBuilder();
        do {
            ListCredentialsRequest request = ListCredentialsRequest.newBuilder()
                    .setConsistency(consistency)
                    .setPageToken(all.getNextPageToken())
                    .build();
            ListCredentialsResponse page =
                    server.call(nodes, client -> client.ask(CredentialServiceGrpc.getListCredentialsMethod(), request));
            if (request.getPageToken().isEmpty()) {
                all.mergeFrom(page);
            } else {
                all.addAllCredentials(page.getCredentialsList()).setNextPageToken(page.getNextPageToken());
            }
        } while (!all.getNextPageToken().isEmpty());
        return all.build();
    }

    private static Table table(List<CredentialInfo> credentials) {
        Table table = new Table("NAME", "ROLE", "STATE", "IDENTIFIED BY", "LIMITS", "CREATED", "EXPIRES");
        for (CredentialInfo credential : credentials) {
            table.row(
                    credential.getName(),
                    credential.getRole(),
                    credential.getState(),
                    identifiedBy(credential),
                    limits(credential),
                    credential.getCreatedAtMs() == 0 ? "-" : CredentialOutput.time(credential.getCreatedAtMs()),
                    credential.getExpiresAtMs() == 0 ? "never" : CredentialOutput.time(credential.getExpiresAtMs()));
        }
        return table;
    }

    private static String identifiedBy(CredentialInfo credential) {
        return switch (credential.getKind()) {
            case "certificate" -> "certificate CN=" + credential.getCommonName();
            case "network" -> "network " + String.join(",", credential.getNetworksList());
            case "signing_key" -> "signing key " + credential.getFingerprint();
            default -> "key " + credential.getFingerprint();
        };
    }

    private static String limits(CredentialInfo credential) {
        List<String> limits = new ArrayList<>();
        addLimit(limits, "pool", credential.getPoolsList());
        addLimit(limits, "space", credential.getSpacesList());
        addLimit(limits, "isp", credential.getIspsList());
        addLimit(limits, "range", credential.getRangesList());
        addLimit(limits, "allow-attribute", credential.getAllowedAttributesList());
        if (!credential.getGatewayId().isEmpty()) {
            limits.add("gateway=" + credential.getGatewayId());
        }
        if (credential.getAllowSingleReplica()) {
            limits.add("allow-single-replica");
        }
        if (credential.getRateLimit() > 0) {
            limits.add(credential.getRateLimit() + "/s");
        }
        return limits.isEmpty() ? "none" : String.join(" ", limits);
    }

    private static void addLimit(List<String> limits, String label, List<String> ids) {
        if (!ids.isEmpty()) {
            limits.add(label + "=" + String.join(",", ids));
        }
    }
}
