package io.nexus.cli.command.pool;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.DeleteGroupRequest;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListGroupsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.UpdateGroupRequest;
import io.nexus.cli.command.option.ForceOption;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.output.Table;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code nexus group}, which manage pool groups. */
@Command(
        name = "group",
        description = {
            "Manage pool groups, which overflow from pool to pool.",
            "A pool group allocates from its next pool when one is full. Use its id in place of a pool id."
        },
        subcommands = {
            GroupCommand.Create.class,
            GroupCommand.ListAll.class,
            GroupCommand.Show.class,
            GroupCommand.Update.class,
            GroupCommand.Delete.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus group create residential homes homes-2"})
public final class GroupCommand {

    @Command(
            name = "create",
            description = {"Create a pool group.", "Repeating the command with the same pools changes nothing."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus group create residential homes homes-2"})
    static final class Create implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(index = "0", paramLabel = "GROUP", description = "Id of the new pool group.")
        String id = "";

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "POOL", description = "Pools in order of preference.")
        List<String> pools = List.of();

        @Override
        public Integer call() {
            CreateGroupRequest request =
                    CreateGroupRequest.newBuilder().setId(id).addAllPools(pools).build();
            try {
                show(server, server.call(client -> client.catalogue().createGroup(requestId.applyTo(request))));
            } catch (NexusClientException refusal) {
                throw CreateRefusals.explainGroup(refusal, server, request);
            }
            return 0;
        }
    }

    @Command(
            name = "list",
            description = "List all pool groups with their utilization.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus group list"})
    static final class ListAll implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            ListGroupsRequest request = ListGroupsRequest.newBuilder()
                    .setConsistency(freshness.consistency())
                    .build();
            ListGroupsResponse response =
                    server.call(client -> client.catalogue().listGroups(request));
            if (server.json()) {
                server.show(response);
            } else if (response.getGroupsCount() == 0) {
                server.print("There are no pool groups. Create one with `nexus group create GROUP POOL...`.");
            } else {
                Table table =
                        new Table("GROUP", "SPACE", "POOLS", "SIZE", "LEASED", "RESERVED", "WITHHELD", "FREE", "USED");
                for (Group group : response.getGroupsList()) {
                    AddressCounts counts = group.getAddresses();
                    table.row(
                            group.getId(),
                            group.getSpace(),
                            String.join(", ", group.getPoolsList()),
                            group.getSize(),
                            AddressStateText.figure(counts, counts.getLeased()),
                            AddressStateText.figure(counts, counts.getReserved()),
                            AddressStateText.figure(counts, counts.getWithheld()),
                            AddressStateText.figure(counts, counts.getFree()),
                            AddressStateText.used(counts));
                }
                server.show(table);
            }
            return 0;
        }
    }

    @Command(
            name = "show",
            description = "Show a pool group and the utilization of its pools.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus group show residential"})
    static final class Show implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "GROUP", description = "Pool group id.")
        String id = "";

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            GetGroupRequest request = GetGroupRequest.newBuilder()
                    .setId(id)
                    .setConsistency(freshness.consistency())
                    .build();
            show(server, server.call(client -> client.catalogue().getGroup(request)));
            return 0;
        }
    }

    @Command(
            name = "update",
            description = {"Replace the list of pools in a pool group.", "Existing allocations are kept."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus group update residential homes homes-2 homes-3"})
    static final class Update implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Mixin
        ForceOption force = new ForceOption();

        @Parameters(index = "0", paramLabel = "GROUP", description = "Pool group id.")
        String id = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "POOL",
                description = "All pools of the group, in order of preference.")
        List<String> pools = List.of();

        @Option(
                names = "--if-revision",
                paramLabel = "N",
                description = "Update only if the pool group has this revision.")
        @Nullable
        Integer ifRevision;

        @Override
        public Integer call() {
            UpdateGroupRequest.Builder request = UpdateGroupRequest.newBuilder()
                    .setId(id)
                    .setForce(force.isSet)
                    .addAllPools(pools);
            if (ifRevision != null) {
                request.setIfRevision(ifRevision);
            }
            List<String> warnings = PoolRemovalWarnings.ofGroup(server, id, pools);
            show(server, server.call(client -> client.catalogue().updateGroup(requestId.applyTo(request.build()))));
            warnings.forEach(server::warn);
            return 0;
        }
    }

    @Command(
            name = "delete",
            description = {"Delete a pool group.", "Its pools and their allocations are kept."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus group delete residential"})
    static final class Delete implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Mixin
        ForceOption force = new ForceOption();

        @Parameters(paramLabel = "GROUP", description = "Pool group id.")
        String id = "";

        @Override
        public Integer call() {
            List<String> warnings = PoolRemovalWarnings.ofGroup(server, id, List.of());
            var response = server.call(client -> client.catalogue()
                    .deleteGroup(requestId.applyTo(DeleteGroupRequest.newBuilder()
                            .setId(id)
                            .setForce(force.isSet)
                            .build())));
            if (server.json()) {
                server.show(response);
            } else {
                server.print("deleted " + id + ", token " + response.getToken());
            }
            warnings.forEach(server::warn);
            return 0;
        }
    }

    private static void show(ServerOptions server, Group group) {
        if (server.json()) {
            server.show(group);
            return;
        }
        Table table = new Table("GROUP", group.getId())
                .row("space", group.getSpace())
                .row("pools", String.join(", ", group.getPoolsList()));
        AddressStateText.addRows(group.getSize(), group.getAddresses(), true, table);
        table.row("revision", group.getRevision()).row("home", "segment " + group.getHome());
        int rank = 1;
        for (Pool pool : group.getMembersList()) {
            table.row(
                    rank++ + ". " + pool.getSpec().getId(),
                    AddressStateText.inOneLine(pool.getAddresses()) + "; segment " + pool.getSegment());
        }
        if (!group.getToken().isEmpty()) {
            table.row("token", group.getToken());
        }
        server.show(table);
    }
}
