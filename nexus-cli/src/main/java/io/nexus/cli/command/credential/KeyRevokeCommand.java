package io.nexus.cli.command.credential;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CredentialChange;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.service.access.ReplicationConfirmation;
import io.nexus.statemachine.model.Credential;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus key revoke}. */
@Command(
        name = "revoke",
        description = {"Revoke a credential permanently.", "Its name can be used again."},
        footerHeading = "%nExamples:%n",
        footer = {"  nexus key revoke bng-1"})
final class KeyRevokeCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(paramLabel = "NAME", description = "Name of the credential.")
    String name = "";

    @Option(names = "--force", description = "Proceed even if no other admin credential is usable.")
    boolean force;

    @Override
    public Integer call() {
        RevokeCredentialRequest request = requestId.applyTo(RevokeCredentialRequest.newBuilder()
                .setName(name)
                .setForce(force)
                .build());
        CredentialChange change = server.call(
                nodesThatKnowTheName(),
                ReplicationConfirmation.FENCE_WAIT,
                client -> client.ask(CredentialServiceGrpc.getRevokeCredentialMethod(), request));
        CredentialOutput.report(
                server,
                change,
                "Credential " + name + (change.getChanged() ? " is revoked." : " was already revoked."));
        return ExitCode.OK.code();
    }

    /** Only a node that has a configured key's hash can revoke it, because the name holds just a part of the hash. */
    private List<String> nodesThatKnowTheName() {
        if (!name.startsWith(Credential.CONFIGURED_PREFIX)) {
            return server.servers();
        }
        Set<String> nodes = new LinkedHashSet<>(server.servers());
        server.call(NexusClient::status).getNodesList().stream()
                .filter(node -> node.getState().equals("UP"))
                .forEach(node -> nodes.add(node.getGrpcAddr()));
        return nodes.stream()
                .filter(this::knowsTheName)
                .findFirst()
                .map(List::of)
                .orElseGet(server::servers);
    }

    private boolean knowsTheName(String node) {
        try {
            return KeyListCommand.fetch(server, List.of(node), Consistency.getDefaultInstance())
                    .getCredentialsList()
                    .stream()
                    .anyMatch(credential -> credential.getName().equals(name));
        } catch (NexusClientException e) {
            CredentialOutput.warn(server, "Cannot list the keys of " + node + ": " + e.getMessage());
            return false;
        }
    }
}
