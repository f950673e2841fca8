package io.nexus.cli.command.credential;

import io.nexus.api.v1.CredentialChange;
import io.nexus.api.v1.CredentialInfo;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.ExpireCredentialRequest;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.service.access.ReplicationConfirmation;
import io.nexus.statemachine.model.Expiry;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus key expire}. */
@Command(
        name = "expire",
        description = {
            "Set the time at which a credential expires.",
            "The default is now. A later time makes an expired credential valid again."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus key expire bng-1 --in 7d", "  nexus key expire bng-1 --never"})
final class KeyExpireCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(paramLabel = "NAME", description = "Name of the credential.")
    String name = "";

    @Option(
            names = "--in",
            paramLabel = "DELAY",
            converter = ExpiryConverter.class,
            description = "Expire after this time, such as 12h or 7d.")
    @Nullable
    Expiry in;

    @Option(
            names = "--at",
            paramLabel = "DATE",
            converter = ExpiryConverter.class,
            description = "Expire on this date (00:00 UTC) or at this time, which needs a zone.")
    @Nullable
    Expiry at;

    @Option(names = "--never", description = "Remove the expiry.")
    boolean never;

    @Option(names = "--force", description = "Proceed even if no other admin credential is usable at that time.")
    boolean force;

    @Override
    public Integer call() {
        List<Expiry> given = Stream.of(in, at, never ? Expiry.NEVER : null)
                .filter(Objects::nonNull)
                .toList();
        if (given.size() > 1) {
            throw new CommandException(ExitCode.USAGE, "Choose only one of --in, --at and --never.");
        }
        Expiry expiry = given.isEmpty() ? Expiry.after(0) : given.get(0);
        ExpireCredentialRequest.Builder request =
                ExpireCredentialRequest.newBuilder().setName(name).setForce(force);
        if (expiry.isRelative()) {
            request.setExpiresInMs(expiry.millis());
        } else {
            request.setExpiresAtMs(expiry.millis());
        }
        CredentialChange change = server.call(
                server.servers(),
                ReplicationConfirmation.FENCE_WAIT,
                client -> client.ask(
                        CredentialServiceGrpc.getExpireCredentialMethod(), requestId.applyTo(request.build())));
        CredentialOutput.report(server, change, "Credential " + name + expiryText(change.getCredential()));
        return ExitCode.OK.code();
    }

    private static String expiryText(CredentialInfo credential) {
        if (credential.getExpiresAtMs() == 0) {
            return " never expires.";
        }
        return (credential.getState().equals("EXPIRED") ? " expired at " : " expires at ")
                + CredentialOutput.time(credential.getExpiresAtMs()) + ".";
    }
}
