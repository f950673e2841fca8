package io.nexus.cluster.membership.address;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.peer.v1.AnnounceReply;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node with a new peer or Raft address from starting its Raft groups until a majority of the <em>other</em>
 * nodes has accepted the address. The data directory could be a copy whose original still runs, and two processes with
 * one Raft id could vote twice in a term. Both would count themselves, so only the other nodes count here: any two of
 * their majorities share a node, and {@link AddressEndpoint} accepts only one of the processes.
 *
 * <p>Each round first sends Hello to the old address, the topology's addresses and {@code cluster.peers}. That finds a
 * running original, and nodes that have moved too. The node announces itself only when enough nodes have replied and
 * none knows a newer disk, because an accepted announcement invalidates every other copy of the directory.
 *
 * <p>A peer that is down looks the same as one that forms a quorum with the original behind a partition. Only the
 * operator can tell them apart, and waives the majority by creating the confirmation file.
 *
 * <p>Runs on the disk thread; {@link #reasons} and {@link #close} may be called from any thread.
 */
public final class AddressChangeGate implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AddressChangeGate.class);

    private final AddressClient client;
    private final AnnouncedAddresses announced;
    private final PeerAddresses configuredPeers;
    private final Path confirmation;
    private final EventThread thread;
    private final Duration retryInterval;
    private final CompletableFuture<Void> passed = new CompletableFuture<>();

    private volatile List<String> reasons = List.of();
    private volatile boolean closed;

    /** @param confirmation the file by which the operator confirms that the node no longer runs at its old address */
    public AddressChangeGate(
            AddressClient client,
            AnnouncedAddresses announced,
            PeerAddresses configuredPeers,
            Path confirmation,
            EventThread thread,
            Duration retryInterval) {
        this.client = client;
        this.announced = announced;
        this.configuredPeers = configuredPeers;
        this.confirmation = confirmation;
        this.thread = thread;
        this.retryInterval = retryInterval;
    }

    /**
     * Completes when the node may start; fails with {@link DataDirectoryException} if it must not, or if the disk
     * fails.
     */
    public CompletableFuture<Void> start() {
        thread.run(() -> step(this::discover));
        return passed;
    }

    /** Returns the reasons why the node is waiting; empty if it is not. */
    public List<String> reasons() {
        return reasons;
    }

    @Override
    public void close() {
        closed = true;
    }

    private void discover() {
        ClusterPlan plan = client.identity().plan();
        NodeEntry self = client.self();
        boolean moved = plan != null
                && plan.node(self.nodeId())
                        .filter(recorded -> !recorded.hasSameInternalAddresses(self))
                        .isPresent();
        if (plan == null || !moved) {
            pass();
            return;
        }
        Set<String> addresses = new TreeSet<>(configuredPeers.others());
        plan.nodes().forEach(node -> addresses.add(announced.resolve(node).peerAddr()));
        callAll(addresses, client::hello, replies -> announce(plan, peersAmong(plan, replies)));
    }

    /** Returns one address for each other node that replied, by node id. */
    private Map<String, String> peersAmong(ClusterPlan plan, Map<String, HelloReply> replies) {
        Map<String, String> peers = new TreeMap<>();
        replies.forEach((address, reply) -> {
            NodeEntry node = TopologyMapper.fromWire(reply.getNode());
            if (node.equals(client.self())) {
                return; // this process may listen at its old address too
            }
            if (node.nodeId().equals(client.self().nodeId())) {
                throw new DataDirectoryException(
                        "This node is already running at " + address + ", so this data directory is a"
                                + " copy. To move the node, stop it, copy its data directory again and start only the copy. To"
                                + " add a node, run `nexus join HOST:PORT --token TOKEN --config FILE` with an empty data"
                                + " directory.");
            }
            if (plan.names(node.nodeId())) {
                peers.put(node.nodeId(), address);
            }
        });
        for (HelloReply reply : replies.values()) {
            if (client.marks().lacks(reply.getTold())) {
                throw DataDirectoryException.supersededCopy(reply.getNode().getName());
            }
        }
        return peers;
    }

    private void announce(ClusterPlan plan, Map<String, String> peers) {
        int others = plan.nodes().size() - 1;
        int required = others == 0 || Files.exists(confirmation) ? 0 : others / 2 + 1;
        if (peers.size() < required) {
            retry(tooFewReplies(plan, peers.keySet(), required));
            return;
        }
        client.marks().advance(plan.nodes().stream().map(NodeEntry::nodeId).toList());
        callAll(peers.values(), client::announce, replies -> {
            List<String> failures = new ArrayList<>();
            peers.forEach((nodeId, address) -> {
                String name = NodeEntry.nameOf(nodeId, plan.nodes());
                AnnounceReply reply = replies.get(address);
                if (reply == null) {
                    failures.add("node " + name + " did not reply to the announcement of this node's new address");
                } else if (!isAccepted(reply, name)) {
                    failures.add("node " + name + " refuses this node's new address: " + reply.getRefusal());
                }
            });
            if (peers.size() - failures.size() >= required) {
                pass();
            } else {
                retry(failures);
            }
        });
    }

    private boolean isAccepted(AnnounceReply reply, String peerName) {
        if (client.marks().lacks(reply.getTold())) {
            throw DataDirectoryException.supersededCopy(peerName);
        }
        if (reply.getConflict()) {
            throw DataDirectoryException.configurationMismatch(
                    "Node " + peerName + " refuses this node's new address: " + reply.getRefusal() + ".");
        }
        return reply.getRefusal().isEmpty();
    }

    private List<String> tooFewReplies(ClusterPlan plan, Set<String> replied, int required) {
        List<String> unreachable = plan.nodes().stream()
                .filter(node -> !node.nodeId().equals(client.self().nodeId()) && !replied.contains(node.nodeId()))
                .map(NodeEntry::name)
                .toList();
        return List.of("this node has a new address, which " + required
                + " of the other nodes must accept, but it has no"
                + " reply from " + String.join(", ", unreachable)
                + ". Start those nodes, or list their new addresses in"
                + " cluster.peers. Without TLS, their own cluster.peers must list this node's new host."
                + " If they stay down and you are sure that this node no longer runs at its old address,"
                + " create the file " + confirmation);
    }

    private void retry(List<String> newReasons) {
        if (!newReasons.equals(reasons)) {
            log.atInfo()
                    .addKeyValue("reasons", newReasons)
                    .log("Waiting for the other nodes to accept the new address");
        }
        reasons = List.copyOf(newReasons);
        thread.after(retryInterval.toMillis(), () -> step(this::discover));
    }

    /** Deletes the confirmation even if it was not needed: it must not apply to a later move. */
    private void pass() {
        try {
            Files.deleteIfExists(confirmation);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + confirmation, e);
        }
        reasons = List.of();
        passed.complete(null);
    }

    /** Calls all addresses in parallel, then continues on the disk thread with the replies of those that answered. */
    private <T> void callAll(
            Collection<String> addresses, Function<String, CompletableFuture<T>> call, Consumer<Map<String, T>> next) {
        Map<String, T> replies = new ConcurrentSkipListMap<>();
        CompletableFuture<?>[] calls = addresses.stream()
                .map(address -> call.apply(address).thenAccept(reply -> replies.put(address, reply)))
                .toArray(CompletableFuture<?>[]::new);
        thread.when(CompletableFuture.allOf(calls), (done, failure) -> step(() -> next.accept(replies)));
    }

    private void step(Runnable step) {
        if (closed) {
            return;
        }
        try {
            step.run();
        } catch (RuntimeException e) {
            passed.completeExceptionally(e);
        }
    }
}
