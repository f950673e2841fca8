package io.nexus.server.service.events;

import io.grpc.Channel;
import io.nexus.api.v1.MissingNode;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.JournalEntries;
import io.nexus.cluster.peer.v1.JournalQuery;
import io.nexus.cluster.peer.v1.JournalServiceGrpc;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the journals of all nodes. Thread-safe; never blocks. */
public final class JournalCollector {
    private static final long TIMEOUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final Journal local;
    private final ClusterView cluster;
    private final Function<String, @Nullable Channel> channels;
    private final Executor executor;

    /** The entries of each node that answered, by node name, and the other nodes. */
    record Journals(Map<String, JournalEntries> byNode, List<MissingNode> missing) {}

    /** @param entries null if the node did not answer */
    private record Answer(String node, @Nullable JournalEntries entries, String failure) {}

    /** Takes the channel to each other node by its id. */
    public JournalCollector(
            Journal local, ClusterView cluster, Function<String, @Nullable Channel> channels, Executor executor) {
        this.local = local;
        this.cluster = cluster;
        this.channels = channels;
        this.executor = executor;
    }

    CompletableFuture<Journals> collect(JournalQuery query, long deadlineNanos) {
        long timeoutNanos = Math.min(TIMEOUT_NANOS_MAX, Futures.partialDeadline(deadlineNanos, 2) - System.nanoTime());
        return Futures.all(cluster.plan().nodes().stream()
                        .map(node -> ask(node, query, timeoutNanos))
                        .toList())
                .thenApplyAsync(JournalCollector::sort, executor);
    }

    private CompletableFuture<Answer> ask(NodeEntry node, JournalQuery query, long timeoutNanos) {
        if (node.nodeId().equals(cluster.selfId())) {
            return CompletableFuture.supplyAsync(() -> new Answer(node.name(), local.read(query), ""), executor);
        }
        // A node that misses its heartbeats would delay every response by the timeout.
        Channel channel =
                cluster.liveness(node.nodeId()).state() == ClusterView.State.UP ? channels.apply(node.nodeId()) : null;
        if (channel == null) {
            return CompletableFuture.completedFuture(new Answer(node.name(), null, "not reachable"));
        }
        return UnaryCall.<JournalEntries>of(observer -> JournalServiceGrpc.newStub(channel)
                        .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                        .readJournal(query, observer))
                .thenApply(entries -> entries.getNodeId().equals(node.nodeId())
                        ? new Answer(node.name(), entries, "")
                        : new Answer(node.name(), null, "another node answers at its address"))
                .exceptionally(thrown -> new Answer(node.name(), null, RpcFailureText.text(thrown)));
    }

    private static Journals sort(List<Answer> answers) {
        Journals journals = new Journals(new TreeMap<>(), new ArrayList<>());
        for (Answer answer : answers) {
            if (answer.entries != null) {
                journals.byNode.put(answer.node, answer.entries);
            } else {
                journals.missing.add(MissingNode.newBuilder()
                        .setName(answer.node)
                        .setFailure(answer.failure)
                        .build());
            }
        }
        return journals;
    }
}
