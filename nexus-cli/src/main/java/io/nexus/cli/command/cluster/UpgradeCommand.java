package io.nexus.cli.command.cluster;

import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.FinalizeUpgradeRequest;
import io.nexus.api.v1.FinalizeUpgradeResponse;
import io.nexus.api.v1.GetUpgradeStatusRequest;
import io.nexus.api.v1.NodeFeatureLevel;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.UpgradeServiceGrpc;
import io.nexus.api.v1.UpgradeStatus;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.ServedLevel;
import io.nexus.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements the subcommands of {@code nexus upgrade}, which show and raise the cluster's feature level. */
@Command(
        name = "upgrade",
        description = "Show or finalize a rolling upgrade.",
        subcommands = {UpgradeCommand.Show.class, UpgradeCommand.Finalize.class},
        footerHeading = "%nExamples:%n",
        footer = {"  nexus upgrade status", "  nexus upgrade finalize"})
public final class UpgradeCommand {
    @Command(
            name = "status",
            description = "Show the feature level of the cluster and of each node.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus upgrade status"})
    static final class Show implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Override
        public Integer call() {
            UpgradeStatus status = askNewestBuild(server).status();
            if (server.json()) {
                server.show(status);
                return ExitCode.OK.code();
            }
            server.print("The cluster is at feature level " + status.getFeatureLevel() + ".");
            if (ServedLevel.refusesWrites(status.getFeatureLevel(), status.getTargetLevel())) {
                server.print(ServedLevel.refusalNotice());
            }
            server.print("");
            Table nodes = new Table("NODE", "SUPPORTS", "STORED");
            for (NodeFeatureLevel node : status.getNodesList()) {
                nodes.row(
                        node.getName(),
                        node.getReachable() ? node.getSupportedLevel() : "-",
                        node.getReachable() ? node.getStoredLevel() : "-");
            }
            server.show(nodes);
            server.print("");
            if (status.getFinalized()) {
                server.print("No upgrade is waiting to be finalized.");
            } else if (status.getBlockersCount() == 0) {
                server.print("Every node supports level " + status.getTargetLevel()
                        + ". Run `nexus upgrade finalize`; no node can be rolled back after that.");
            } else {
                server.print("The upgrade to level " + status.getTargetLevel() + " cannot be finalized yet.");
                status.getBlockersList().forEach(server::print);
            }
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "finalize",
            description = {
                "Raise the feature level once every node is upgraded.",
                "No node can be rolled back afterwards."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus upgrade finalize"})
    static final class Finalize implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Option(
                names = "--wait",
                paramLabel = DurationConverter.LABEL,
                converter = DurationConverter.FractionalSeconds.class,
                defaultValue = "30",
                description =
                        "Maximum time to wait until every node has stored the new level. Default: ${DEFAULT-VALUE}.")
        double waitSeconds;

        @Override
        public Integer call() {
            FinalizeUpgradeResponse response = server.call(
                    askNewestBuild(server).servers(),
                    client -> client.ask(
                            UpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                            FinalizeUpgradeRequest.getDefaultInstance()));
            int level = response.getFeatureLevel();
            List<NodeFeatureLevel> behind = new ArrayList<>();
            boolean stored = new MembershipWait(server).until(waitSeconds, unused -> {
                List<NodeFeatureLevel> nodes = askNewestBuild(server).status().getNodesList();
                behind.clear();
                nodes.stream()
                        .filter(node -> node.getReachable() && node.getStoredLevel() < level)
                        .forEach(behind::add);
                return behind.isEmpty();
            });
            if (!stored) {
                String names = behind.stream().map(NodeFeatureLevel::getName).collect(Collectors.joining(", "));
                throw new CommandException(
                        ExitCode.UNAVAILABLE,
                        "The cluster is at feature level " + level + ", but not every node has stored it yet"
                                + (names.isEmpty() ? "" : ": " + names) + ". Run `nexus upgrade status`.");
            }
            if (server.json()) {
                server.show(response);
            } else {
                server.print("The cluster is " + (response.getChanged() ? "now" : "already") + " at feature level "
                        + level + ".");
            }
            return ExitCode.OK.code();
        }
    }

    /** The status of the upgrade, and the servers that reported it. */
    private record Report(List<String> servers, UpgradeStatus status) {
        /** A node knows no level above its own, so only the newest build can tell whether an upgrade is complete. */
        boolean isFromNewestBuild() {
            return status.getNodesList().stream().allMatch(node -> node.getSupportedLevel() <= status.getTargetLevel());
        }
    }

    /** Asks a node that runs the cluster's newest build. Any build can list the other nodes. */
    private static Report askNewestBuild(ServerOptions server) {
        Optional<Report> first = askIfNewest(server, server.servers());
        if (first.isPresent()) {
            return first.get();
        }
        List<NodeStatus> running = server.call(NexusClient::status).getNodesList().stream()
                .filter(node -> node.getState().equals("UP"))
                .toList();
        for (NodeStatus node : running) {
            Optional<Report> report = askIfNewest(server, List.of(node.getGrpcAddr()));
            if (report.isPresent()) {
                return report.get();
            }
        }
        throw new CommandException(
                ExitCode.REFUSED,
                "None of the running nodes is upgraded: "
                        + running.stream().map(NodeStatus::getName).collect(Collectors.joining(", "))
                        + ". Upgrade the nodes one at a time.");
    }

    private static Optional<Report> askIfNewest(ServerOptions server, List<String> servers) {
        try {
            UpgradeStatus status = server.call(
                    servers,
                    client -> client.ask(
                            UpgradeServiceGrpc.getGetUpgradeStatusMethod(),
                            GetUpgradeStatusRequest.getDefaultInstance()));
            return Optional.of(new Report(servers, status)).filter(Report::isFromNewestBuild);
        } catch (NexusClientException e) {
            if (e.code() == Status.Code.UNIMPLEMENTED) { // a node that supports only level 0
                return Optional.empty();
            }
            throw e;
        }
    }
}
