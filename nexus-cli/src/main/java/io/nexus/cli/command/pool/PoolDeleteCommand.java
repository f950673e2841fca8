package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.cli.command.option.ForceOption;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus pool delete}. If the pool has allocations, the error explains how to empty it. */
@Command(
        name = "delete",
        description = "Delete a pool that has no allocations.",
        footerHeading = "%nExamples:%n",
        footer = {"  nexus pool delete homes"})
final class PoolDeleteCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Mixin
    ForceOption force = new ForceOption();

    @Parameters(paramLabel = "POOL", description = "Pool id.")
    String id = "";

    @Override
    public Integer call() {
        try {
            var response = server.call(client -> client.deletePool(requestId.applyTo(DeletePoolRequest.newBuilder()
                    .setId(id)
                    .setForce(force.isSet)
                    .build())));
            if (server.json()) {
                server.show(response);
            } else {
                server.print("deleted " + id + ", token " + response.getToken());
            }
            return 0;
        } catch (NexusClientException refused) {
            String next = refused.reason().equals("POOL_IN_USE") ? emptyingSteps() : "";
            if (next.isEmpty()) {
                throw refused;
            }
            throw new CommandException(
                    ExitCode.of(refused), refused.getMessage() + " [" + refused.reason() + "]" + next);
        }
    }

    /** Returns the steps that empty the pool, or "" if the pool is empty or cannot be read. */
    private String emptyingSteps() {
        Pool pool;
        try {
            pool = server.call(client -> client.getPool(id));
        } catch (NexusClientException unknown) {
            return "";
        }
        if (pool.getAllocated() == 0) {
            return ""; // A pool group or an ISP refers to the pool.
        }
        if (!pool.getSpec().getDraining()) {
            // The AAA server or an API client may name the pool, so no check can show that a drain would stop no login.
            return System.lineSeparator() + "Logins may still need the pool. Give them another pool before you drain"
                    + " this one or end its sessions (docs/daily/renumber-pool.md).";
        }
        return String.join(
                System.lineSeparator(),
                "",
                "The pool is draining: it makes no new allocations, but existing leases can be renewed.",
                "End its RADIUS sessions: nexus disconnect --pool " + id + " --apply",
                "List what remains:       nexus allocations --pool " + id,
                "Release unused ones:     nexus release SUBSCRIBER --all --pool " + id,
                "Delete the empty pool:   nexus pool delete " + id,
                "Never release an address that is in use, because a release ends no session.");
    }
}
