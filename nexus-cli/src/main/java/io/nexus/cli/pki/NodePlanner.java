package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.membership.PeerAddresses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Checks that requested nodes can form one cluster with the existing ones, and assigns their ports. */
final class NodePlanner {
    private static final int PORT_STEP = 10;

    private NodePlanner() {}

    /** Returns the requested nodes that do not exist yet, in their order and each with a port. */
    static List<NodeSpec> plan(List<NodeSpec> requested, List<NodeSpec> existing) {
        requireDistinctNames(requested);
        List<NodeSpec> added = new ArrayList<>(
                requested.stream().filter(node -> !exists(node, existing)).toList());
        if (existing.size() + added.size() > PeerAddresses.MOST) {
            throw invalid("A cluster has at most " + PeerAddresses.MOST + " nodes, but this one would have "
                    + (existing.size() + added.size()) + "."
                    + (existing.isEmpty()
                            ? ""
                            : " Run `nexus cert revoke NODE --dir DIR` for each node that has left it."));
        }
        List<NodeSpec> placed = new ArrayList<>(existing);
        for (NodeSpec node : added) {
            if (node.port() != NodeSpec.ANY_PORT) {
                conflict(node, placed).ifPresent(other -> {
                    throw invalid("The ports of " + node.name() + " at " + node.grpc() + " overlap those of "
                            + other.name() + " at " + other.grpc() + ". Each node needs four consecutive ports.");
                });
                placed.add(node);
            }
        }
        added.replaceAll(node -> node.port() == NodeSpec.ANY_PORT ? place(node, placed) : node);
        requireMutuallyReachable(placed);
        return added;
    }

    private static void requireDistinctNames(List<NodeSpec> nodes) {
        Set<String> names = new HashSet<>();
        for (NodeSpec node : nodes) {
            if (!names.add(node.name().toLowerCase(Locale.ROOT))) {
                throw invalid("The node " + node.name() + " is listed twice. Give each node its own name.");
            }
        }
    }

    private static boolean exists(NodeSpec node, List<NodeSpec> existing) {
        for (NodeSpec other : existing) {
            if (other.name().equals(node.name())) {
                if (!other.sharesHostWith(node) || (node.port() != NodeSpec.ANY_PORT && node.port() != other.port())) {
                    throw invalid("The node " + node.name() + " already exists at " + other.grpc()
                            + ". To move it, edit its config.yaml and run `nexus cert renew " + node.name()
                            + " --san HOST --dir DIR`.");
                }
                return true;
            }
        }
        return false;
    }

    private static NodeSpec place(NodeSpec node, List<NodeSpec> placed) {
        NodeSpec candidate = node.withPort(NodeSpec.DEFAULT_PORT);
        while (conflict(candidate, placed).isPresent()) {
            candidate = candidate.withPort(candidate.port() + PORT_STEP);
        }
        placed.add(candidate);
        return candidate;
    }

    private static Optional<NodeSpec> conflict(NodeSpec node, List<NodeSpec> placed) {
        return placed.stream().filter(node::sharesPortWith).findFirst();
    }

    private static void requireMutuallyReachable(List<NodeSpec> nodes) {
        Optional<NodeSpec> local = nodes.stream().filter(NodeSpec::isLoopback).findFirst();
        Optional<NodeSpec> remote =
                nodes.stream().filter(node -> !node.isLoopback()).findFirst();
        if (local.isPresent() && remote.isPresent()) {
            throw invalid(
                    "The node " + remote.get().name() + " at " + remote.get().host() + " cannot reach "
                            + local.get().name() + " at the loopback address "
                            + local.get().host()
                            + ". Use loopback addresses for all nodes or for none.");
        }
    }

    private static CommandException invalid(String message) {
        return new CommandException(ExitCode.USAGE, message);
    }
}
