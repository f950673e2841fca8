package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Delete a pool that has no allocations.")
final class PoolDeleteCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(paramLabel = "POOL", description = "pool id")
    String id = "";

    @Override
    public Integer call() {
        try {
            var response = server.call(client -> client.deletePool(
                    requestId.on(DeletePoolRequest.newBuilder().setId(id).build())));
            if (server.json()) {
                server.show(response);
            } else {
                server.print("deleted " + id + ", token " + response.getToken());
            }
            return 0;
        } catch (NexusClientException refused) {
            String next = refused.reason().equals("POOL_IN_USE") ? emptying() : "";
            if (next.isEmpty()) {
                throw refused;
            }
            throw new CommandException(
                    ExitCode.of(refused), refused.getMessage() + " [" + refused.reason() + "]" + next);
        }
    }

    /** What to type until nobody has anything in the pool; nothing if that is not why it stays, or is not known. */
    private String emptying() {
        Pool pool;
        try {
            pool = server.call(client -> client.getPool(id));
        } catch (NexusClientException unknown) {
            return "";
        }
        if (pool.getAllocated() == 0) {
            return ""; // a group or an ISP names it
        }
        String drain = pool.getSpec().getDraining()
                ? "it drains: nobody gets anything new there, who has something keeps it as long as he renews it"
                : "give nothing new there:  nexus pool update " + id + " --drain";
        return String.join(
                System.lineSeparator(),
                "",
                drain,
                "see who has something:   nexus allocations --pool " + id,
                "take it from somebody:   nexus release SUBSCRIBER --all --pool " + id,
                "when nobody is left:     nexus pool delete " + id);
    }
}
