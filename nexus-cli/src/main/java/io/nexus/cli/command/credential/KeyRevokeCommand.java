package io.nexus.cli.command.credential;

import io.nexus.api.v1.CredentialChange;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus key revoke}. */
@Command(
        name = "revoke",
        description = {
            "Revoke a credential permanently.",
            "Its name can be used again. To revoke a key in security.admin_key_hashes, call a node that has it."
        },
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
        CredentialChange change =
                server.call(client -> client.ask(CredentialServiceGrpc.getRevokeCredentialMethod(), request));
        CredentialOutput.report(
                server,
                change,
                "Credential " + name + (change.getChanged() ? " is revoked." : " was already revoked."));
        return ExitCode.OK.code();
    }
}
