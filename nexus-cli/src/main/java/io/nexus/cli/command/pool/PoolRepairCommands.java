package io.nexus.cli.command.pool;

import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.RepairPoolRequest;
import io.nexus.api.v1.RepairPoolResponse;
import io.nexus.cli.command.option.LearningReport;
import io.nexus.cli.command.option.LearningWaitOption;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code nexus pool} that deal with lost writes, and with suspect and declined addresses. */
final class PoolRepairCommands {
    private PoolRepairCommands() {}

    @Command(
            name = "learn",
            description = {
                "Make a pool learn which addresses are in use.",
                "Use this for a pool that was lost and created again; restore and recovery need no such step."
                        + " If RADIUS uses the pool, new sessions wait until its BNGs have sent accounting."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus pool learn homes", "  nexus pool learn homes --wait 1h"})
    static final class Learn implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Mixin
        LearningWaitOption wait = new LearningWaitOption();

        @Parameters(paramLabel = "POOL", description = "Pool id.")
        String id = "";

        @Override
        public Integer call() {
            send(server, request(id, "learn", requestId.id).setWaitSeconds(wait.seconds));
            PoolCommand.show(server, current(server, id));
            return 0;
        }
    }

    @Command(
            name = "resume",
            description = {"End a pool's wait after a restore or recovery.", Resume.RISK},
            footerHeading = "%nExamples:%n",
            footer = {
                "  nexus pool resume homes --accept-risk",
                "  nexus pool resume --all --waive bng-1 --accept-risk",
                "  nexus pool resume --all --complete --accept-risk"
            })
    static final class Resume implements Callable<Integer> {
        static final String RISK = "A pool that resumes early may give a new session the address of a running session"
                + " that has sent no accounting yet.";

        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Parameters(paramLabel = "POOL", arity = "0..1", converter = NonEmptyConverter.class, description = "Pool id.")
        String id = "";

        @Option(names = "--all", description = "Resume every pool that may have lost writes.")
        boolean all;

        @Option(
                names = "--complete",
                description =
                        "No write is missing, as after a planned move. The pool also returns to its usual order of addresses.")
        boolean complete;

        @Option(
                names = "--waive",
                paramLabel = "BNG",
                converter = NonEmptyConverter.class,
                description =
                        "Stop waiting only for the BNG with this name or NAS address. This also applies to new addresses"
                                + " that wait for its table, and to addresses that a pool keeps for its earlier key.")
        String waived = "";

        @Option(names = "--accept-risk", description = "Accept that two sessions may get one address.")
        boolean acceptRisk;

        @Override
        public Integer call() {
            if (all != id.isEmpty()) {
                throw new CommandException(ExitCode.USAGE, "Name a POOL, or else use --all.");
            }
            if (complete && !waived.isEmpty()) {
                throw new CommandException(ExitCode.USAGE, "Use either --complete or --waive.");
            }
            if (!acceptRisk) {
                throw new CommandException(ExitCode.USAGE, RISK + " To resume anyway, add --accept-risk.");
            }
            String action = complete ? "complete" : waived.isEmpty() ? "resume" : "waive";
            List<String> resumed = new ArrayList<>();
            for (String pool : all ? allPools() : List.of(id)) {
                if (send(server, request(pool, action, requestId.id).setGatewayId(waived))
                        .getChanged()) {
                    resumed.add(pool);
                }
            }
            if (server.json()) {
                server.print(JsonOutput.write(Map.of(waived.isEmpty() ? "resumed" : "waived", resumed)));
            } else if (!waived.isEmpty()) {
                server.print(
                        resumed.isEmpty()
                                ? "No pool was waiting for " + waived + "."
                                : "waived " + waived + " in " + String.join(", ", resumed));
            } else {
                server.print(resumed.isEmpty() ? "No pool was waiting." : "resumed " + String.join(", ", resumed));
            }
            return 0;
        }

        private List<String> allPools() {
            return LearningReport.allPools(server).stream()
                    .filter(pool -> waived.isEmpty() || pool.hasLearning() || pool.hasTableWait())
                    .map(pool -> pool.getSpec().getId())
                    .toList();
        }
    }

    @Command(
            name = "release-suspects",
            description = {
                "Free the addresses whose leases ended without proof.",
                "A deletion or shrink waits for these suspect addresses. Check on the BNGs that no session uses them."
                        + " A shrinking pool releases only those that it gives up."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus pool release-suspects homes"})
    static final class ReleaseSuspects implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "POOL", description = "Pool id.")
        String id = "";

        @Override
        public Integer call() {
            // The shrink may finish between two calls, and the rest of the pool must keep its suspect addresses then.
            String action = current(server, id).hasShrinking() ? "release_outside" : "release_suspects";
            return releaseAll(server, id, action, "suspect");
        }
    }

    @Command(
            name = "release-declined",
            description = {
                "Free the addresses that clients have declined.",
                "Use this after a faulty device has declined good addresses. A declined address may be in use elsewhere, so check that first."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus pool release-declined homes"})
    static final class ReleaseDeclined implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "POOL", description = "Pool id.")
        String id = "";

        @Override
        public Integer call() {
            return releaseAll(server, id, "release_declined", "declined");
        }
    }

    /** Repeats the action until nothing is left, because one call releases a limited number of addresses. */
    private static int releaseAll(ServerOptions server, String id, String action, String adjective) {
        int released = 0;
        RepairPoolResponse response;
        do {
            response = send(server, request(id, action, ""));
            released += response.getReleased();
        } while (response.getReleased() > 0);
        if (server.json()) {
            server.show(response.toBuilder()
                    .setChanged(released > 0)
                    .setReleased(released)
                    .build());
        } else {
            server.print("released " + released + " " + adjective + (released == 1 ? " address" : " addresses"));
        }
        return 0;
    }

    private static Pool current(ServerOptions server, String id) {
        return server.call(client -> client.getPool(GetPoolRequest.newBuilder()
                .setId(id)
                .setConsistency(ReadAt.OWNER.consistency())
                .build()));
    }

    private static RepairPoolRequest.Builder request(String pool, String action, String requestId) {
        return RepairPoolRequest.newBuilder().setPoolId(pool).setAction(action).setRequestId(requestId);
    }

    private static RepairPoolResponse send(ServerOptions server, RepairPoolRequest.Builder request) {
        return server.call(client -> client.ask(PoolServiceGrpc.getRepairPoolMethod(), request.build()));
    }
}
