package io.nexus.cli.command.pool;

import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.BindBlockResponse;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.api.v1.ReleaseBlocksResponse;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.BlockPages;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code nexus block}. */
@Command(
        name = "block",
        description = {
            "List, bind and release the prefixes that BNGs announce.",
            "A pool with --block-length keeps each BNG's addresses in blocks that are bound to it."
        },
        subcommands = {BlockCommand.ListAll.class, BlockCommand.Bind.class, BlockCommand.Release.class},
        footerHeading = "%nExamples:%n",
        footer = {"  nexus block list --pool homes"})
public final class BlockCommand {

    @Command(
            name = "list",
            description = {
                "List the blocks that are bound or were released in the last hour.",
                "OTHER counts the leases of other BNGs in a block, which need host routes."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus block list --pool homes", "  nexus block list --bng bng-1"})
    static final class ListAll implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Option(
                names = "--pool",
                paramLabel = "POOL",
                converter = NonEmptyConverter.class,
                description = "List only this pool.")
        String pool = "";

        @Option(
                names = "--bng",
                paramLabel = "BNG",
                converter = NonEmptyConverter.class,
                description = "List only the blocks of this BNG.")
        String gateway = "";

        @Option(names = "--space", paramLabel = "SPACE", description = "List only this address space.")
        String space = "";

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            ListBlocksRequest request = ListBlocksRequest.newBuilder()
                    .setPoolId(pool)
                    .setGatewayId(gateway)
                    .setSpace(space)
                    .setConsistency(freshness.consistency())
                    .build();
            ListBlocksResponse all =
                    server.call(client -> CompletableFuture.completedFuture(BlockPages.readAll(client, request)));
            if (server.json()) {
                server.show(all);
            } else if (all.getBlocksCount() == 0) {
                server.print("There are no such blocks. A pool with --block-length binds one at a BNG's first login.");
            } else {
                Table table = new Table("BLOCK", "POOL", "GATEWAY", "OWN", "OTHER", "STATE");
                all.getBlocksList().forEach(block -> addRow(table, block));
                server.show(table);
            }
            return 0;
        }

        private static void addRow(Table table, Block block) {
            boolean isBound = !block.getGatewayId().isEmpty();
            table.row(
                    block.getPrefix(),
                    block.getPoolId(),
                    isBound ? block.getGatewayId() : "-",
                    isBound ? block.getOwnLeases() : "-",
                    isBound ? block.getOtherLeases() : "-",
                    block.getState().toLowerCase(Locale.ROOT)
                            + (block.getUntil() == 0 ? "" : " until " + Texts.time(block.getUntil())));
        }
    }

    @Command(
            name = "bind",
            description = {
                "Bind a block to a BNG.",
                "No subscriber loses its address. Repeating the command changes nothing."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus block bind 100.64.8.0/24 --pool homes --bng bng-2"})
    static final class Bind implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(paramLabel = "PREFIX", description = "The block.")
        String prefix = "";

        @Option(names = "--pool", paramLabel = "POOL", required = true, description = "Pool id.")
        String pool = "";

        @Option(names = "--bng", paramLabel = "BNG", required = true, description = "Gateway id of the BNG.")
        String gateway = "";

        @Override
        public Integer call() {
            BindBlockRequest request = BindBlockRequest.newBuilder()
                    .setPoolId(pool)
                    .setPrefix(prefix)
                    .setGatewayId(gateway)
                    .setRequestId(requestId.id)
                    .build();
            BindBlockResponse response = server.call(client -> client.blocks().bind(request));
            if (server.json()) {
                server.show(response);
            } else {
                server.print((response.getChanged() ? "bound " : "already bound ") + prefix + " to " + gateway
                        + ", token " + response.getToken());
            }
            return 0;
        }
    }

    @Command(
            name = "release",
            description = {
                "Release one block, the blocks of a BNG, or all blocks of a pool.",
                "Subscribers keep their addresses, as host routes. No BNG gets a released block for an hour."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  nexus block release 100.64.8.0/24 --pool homes",
                "  nexus block release --pool homes --bng bng-1"
            })
    static final class Release implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(
                paramLabel = "PREFIX",
                arity = "0..1",
                converter = NonEmptyConverter.class,
                description = "The block.")
        String prefix = "";

        @Option(names = "--pool", paramLabel = "POOL", required = true, description = "Pool id.")
        String pool = "";

        @Option(
                names = "--bng",
                paramLabel = "BNG",
                converter = NonEmptyConverter.class,
                description = "Release only blocks of this BNG.")
        String gateway = "";

        @Option(
                names = "--all",
                description = "Release every block, and bind none for an hour, as a new --block-length needs.")
        boolean all;

        @Override
        public Integer call() {
            if (all != (prefix.isEmpty() && gateway.isEmpty())) {
                throw new CommandException(ExitCode.USAGE, "Name a PREFIX or a --bng, or else use --all alone.");
            }
            ReleaseBlocksResponse response = release(requestId.id);
            int released = response.getReleased();
            while (response.getMore()) {
                response = release(""); // a retried run replays only its first call, and then releases the rest
                released += response.getReleased();
            }
            if (server.json()) {
                server.show(response.toBuilder().setReleased(released).build());
                return 0;
            }
            server.print(
                    "released " + released + (released == 1 ? " block" : " blocks") + ", token " + response.getToken());
            if (released > 0) {
                server.print("Check that the BNG withdraws the routes. Another BNG may announce them in an hour.");
            }
            return 0;
        }

        private ReleaseBlocksResponse release(String id) {
            ReleaseBlocksRequest request = ReleaseBlocksRequest.newBuilder()
                    .setPoolId(pool)
                    .setPrefix(prefix)
                    .setGatewayId(gateway)
                    .setAll(all)
                    .setRequestId(id)
                    .build();
            return server.call(client -> client.blocks().release(request));
        }
    }
}
