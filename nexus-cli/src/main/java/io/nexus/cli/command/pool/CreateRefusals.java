package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.Remedy;
import io.nexus.statemachine.model.Reason;
import java.util.function.Supplier;
import picocli.CommandLine.ParseResult;

/**
 * Rewrites the refusal to create a pool or pool group that exists with other settings. The cluster's own text advises deleting it, and
 * cannot change, because replicas store it. Each method reads the existing object, and so blocks.
 */
final class CreateRefusals {
    private static final Consistency LATEST = new ReadAt("", 0, true).consistency();

    private CreateRefusals() {}

    static RuntimeException explainPool(
            NexusClientException refusal, ServerOptions server, PoolSpec requested, ParseResult arguments) {
        GetPoolRequest read = GetPoolRequest.newBuilder()
                .setId(requested.getId())
                .setConsistency(LATEST)
                .build();
        return explain(refusal, "Pool '" + requested.getId() + "'", () -> {
            PoolSpec existing = server.call(client -> client.getPool(read)).getSpec();
            return new PoolConflict(existing, requested, arguments).explanation();
        });
    }

    static RuntimeException explainGroup(
            NexusClientException refusal, ServerOptions server, CreateGroupRequest requested) {
        GetGroupRequest read = GetGroupRequest.newBuilder()
                .setId(requested.getId())
                .setConsistency(LATEST)
                .build();
        return explain(refusal, "Pool group '" + requested.getId() + "'", () -> {
            Group existing = server.call(client -> client.catalogue().getGroup(read));
            Remedy update = Remedy.nexus("group update").operand(requested.getId());
            requested.getPoolsList().forEach(update::operand);
            return "  pools: the group has " + String.join(",", existing.getPoolsList()) + ", and you asked for "
                    + String.join(",", requested.getPoolsList()) + "\nTo replace its list of pools, run:\n  "
                    + update.text();
        });
    }

    private static RuntimeException explain(
            NexusClientException refusal, String subject, Supplier<String> explanation) {
        if (!refusal.reason().equals(Reason.POOL_EXISTS.name())) {
            return refusal;
        }
        try {
            return new CommandException(
                    ExitCode.of(refusal),
                    subject + " already exists with different settings. [" + refusal.reason() + "]\n"
                            + explanation.get(),
                    refusal);
        } catch (NexusClientException unreadable) {
            // Pools and groups share their ids, so the id may belong to the other kind, or to an object outside the
            // caller's scope.
            return refusal;
        }
    }
}
