package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.TopologyMapper;
import io.nexus.api.cluster.bootstrap.BootstrapPolicy.Answer;
import io.nexus.api.cluster.bootstrap.BootstrapPolicy.Verdict;
import io.nexus.api.cluster.identity.BootstrapStage;
import io.nexus.api.cluster.identity.ImmutableSettings;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.identity.StoredIdentity;
import io.nexus.api.common.concurrent.EventThread;
import io.nexus.api.peer.RpcFailureText;
import io.nexus.api.peer.v1.FoundReply;
import io.nexus.api.peer.v1.FoundRequest;
import io.nexus.api.peer.v1.HelloReply;
import io.nexus.api.peer.v1.HelloRequest;
import io.nexus.api.peer.v1.ReplaceReply;
import io.nexus.api.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a node into a cluster. The node bootstraps a new cluster with its peers, which may start in any order, joins a
 * running cluster with a join token, or replaces the node that had its address before the disk was lost. Raft needs all
 * initial replicas to start with the same configuration; this protocol agrees on it.
 *
 * <p><b>Protocol.</b> A <em>blank</em> node, one that has accepted no topology, sends Hello to every configured peer
 * until all have replied. If all are blank and have the same peer list and settings, the node with the lowest address
 * (the <em>proposer</em>) creates the initial topology. It <em>accepts</em> the topology by writing it to disk, and
 * then proposes it to the others. A peer accepts only while it is blank and only a topology that matches its own peer
 * list, and it writes the topology to disk before it replies. All nodes keep sending Hello. A node considers the
 * topology <em>committed</em> once every node in the topology has reported accepting it, or one has reported it
 * committed. Only then does the node start its Raft groups.
 *
 * <p><b>Safety: a second cluster never forms.</b> (1) A node id accepts at most one topology in its lifetime. The
 * acceptance is durable before any peer learns of it, and a node that lost its disk gets a new id, which no earlier
 * topology contains. (2) A topology is committed only if every node id in it has accepted it. This condition is stable:
 * once true it stays true, whichever node observes it and however many crashes intervene. It follows that two different
 * committed topologies have no node id in common, so every node of the first must have lost its disk before the second
 * could be created. Lost, delayed or duplicated messages, and two processes that claim one address, can prevent a
 * commit but cannot violate safety. The choice of proposer matters only for liveness.
 *
 * <p><b>Liveness.</b> A proposer that crashes resumes with the topology on its disk. If a node loses its disk after the
 * topology was created and before it is committed, the topology can never commit, and every node tells the operator how
 * to start over. No request has been served at that point. After the commit, the meta group replaces a node that lost
 * its disk; see {@link NodeReplacementHandler}.
 *
 * <p>Threads: all state changes run on the given thread, which may block on disk. The other methods may be called from
 * any thread.
 */
public final class BootstrapProtocol implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BootstrapProtocol.class);
    private static final int SLOWEST = 6;

    private final NodeIdentity identity;
    private final BootstrapConfig terms;
    private final BootstrapPolicy rules;
    private final BootstrapResponder answers;
    private final BootstrapTransport wire;

    private final EventThread thread;
    private final Duration interval;
    private final CompletableFuture<ClusterPlan> inForce = new CompletableFuture<>();
    private volatile List<String> reasons = List.of("this node is starting");
    private volatile boolean closed;
    private int idleRounds;
    private int replaceAttempts;
    private @Nullable JoinClient joining;
    private @Nullable DiskRollbackCheck imageCheck;

    /**
     * @param thread runs the protocol; this object does not close it
     * @param interval the delay between two rounds of Hello; it grows up to sixfold while nothing changes
     */
    public BootstrapProtocol(
            NodeIdentity identity,
            BootstrapConfig terms,
            BootstrapTransport wire,
            EventThread thread,
            Duration interval) {
        this.identity = identity;
        this.terms = terms;
        this.rules = new BootstrapPolicy(terms);
        this.answers = new BootstrapResponder(identity, terms, rules, thread);
        this.wire = wire;

        this.thread = thread;
        this.interval = interval;
    }

    public void start() {
        thread.run(this::retry);
    }

    /**
     * Makes a restarting node check with its peers for rolled-back disks before it starts. Call before {@link #start}.
     */
    void guard(DiskRollbackCheck check) {
        imageCheck = check;
    }

    /** Makes a blank node join a running cluster instead of bootstrapping one. Call before {@link #start}. */
    void order(JoinClient order) {
        joining = order;
    }

    /**
     * Completes with the topology once it is committed. Fails if the disk fails, if a disk was rolled back, or with
     * {@link JoinRefusedException}; the node must then stop.
     */
    public CompletableFuture<ClusterPlan> inForce() {
        return inForce;
    }

    /** Returns the reasons why this node is not in a cluster yet, for the operator; empty once it is. */
    public List<String> reasons() {
        List<String> all = new ArrayList<>(reasons);
        if (!inForce.isDone()) {
            all.addAll(answers.complaints());
        }
        return all;
    }

    public BootstrapResponder answers() {
        return answers;
    }

    /** Stops the protocol: no further round begins. */
    @Override
    public void close() {
        closed = true;
    }

    private void retry() {
        attempt(this::round);
    }

    private void round() {
        if (closed || inForce.isDone()) {
            return;
        }
        StoredIdentity me = identity.stored();
        ClusterPlan plan = me.plan();
        JoinClient order = joining;
        DiskRollbackCheck check = imageCheck;
        if (me.stage() == BootstrapStage.FOUNDED && check != null && plan != null) {
            imageCheck = null;
            HelloRequest hello = hello(me);
            Consumer<Map<String, Answer<HelloReply>>> accuse = heard ->
                    gather(check.forgetful(heard), to -> wire.hello(to, check.accuse(hello)), unused -> round());
            gather(
                    rules.targets(me),
                    to -> wire.hello(to, check.ask(hello)),
                    heard -> check.judge(heard, plan)
                            .ifPresentOrElse(inForce::completeExceptionally, () -> accuse.accept(heard)));
            return;
        }
        if (me.stage().inForce() && plan != null) {
            reasons = List.of();
            if (order != null) {
                order.complete();
            }
            noteOtherList(plan);
            inForce.complete(plan);
            return;
        }
        if (plan == null && order != null) {
            join(me, order);
            return;
        }
        HelloRequest hello = hello(me);
        gather(rules.targets(me), address -> wire.hello(address, hello), heard -> act(me, heard));
    }

    private HelloRequest hello(StoredIdentity me) {
        ClusterPlan plan = me.plan();
        return HelloRequest.newBuilder()
                .setFrom(TopologyMapper.toWire(terms.self().entry(me.nodeId())))
                .setClusterId(plan == null ? "" : plan.clusterId())
                .addAllPeers(terms.peers().all())
                .build();
    }

    /**
     * Joins in two steps: first asks the cluster to admit this node, then fetches the topology from one of its nodes.
     */
    private void join(StoredIdentity me, JoinClient order) {
        if (!order.peers().isEmpty()) {
            replace(me, order.peers());
            return;
        }
        thread.when(
                order.ask(terms.self().entry(me.nodeId()), terms.settings()),
                (response, failure) -> attempt(() -> {
                    if (closed) {
                        return;
                    }
                    if (response != null) {
                        log.atInfo()
                                .addKeyValue("cluster", response.getClusterId())
                                .log("The cluster admitted this node");
                        order.admitted(response);
                        round();
                        return;
                    }
                    Throwable why = failure == null ? new IllegalStateException("no reply") : failure;
                    JoinClient.refusal(why)
                            .ifPresentOrElse(
                                    refusal -> inForce.completeExceptionally(new JoinRefusedException(refusal)),
                                    () -> later(List.of("the request to join the cluster at " + order.address()
                                            + " failed and will be retried: " + RpcFailureText.text(why))));
                }));
    }

    /**
     * Warns if {@code cluster.peers} differs from the topology. This is not an error: the list is needed again only
     * after a disk loss, and a node that joined with a token may have no list.
     */
    private void noteOtherList(ClusterPlan plan) {
        String difference = terms.peers()
                .difference(plan.nodes().stream().map(NodeEntry::peerAddr).toList());
        if (!difference.isEmpty()) {
            log.atWarn()
                    .addKeyValue("cluster", difference)
                    .log("The cluster's nodes differ from cluster.peers, which this node needs to find its cluster"
                            + " if it loses its disk");
        }
    }

    private void act(StoredIdentity asked, Map<String, Answer<HelloReply>> heard) {
        StoredIdentity me = identity.stored();
        if (closed || inForce.isDone()) {
            return;
        }
        if (me.stage() != asked.stage()) {
            round();
            return;
        }
        Verdict verdict = rules.judge(me, heard);
        switch (verdict.action()) {
            case WAIT -> later(verdict.reasons());
            case DRAW -> draw(me, heard);
            case OFFER -> offer(verdict);
            case REPLACE -> replace(me, verdict.addresses());
            case START -> {
                identity.inForce();
                log.atInfo()
                        .addKeyValue("cluster", identity.requirePlan().clusterId())
                        .log("The initial topology is committed");
                round();
            }
        }
    }

    private void draw(StoredIdentity me, Map<String, Answer<HelloReply>> heard) {
        List<NodeEntry> nodes = new ArrayList<>(List.of(terms.self().entry(me.nodeId())));
        int level = FeatureLevel.HIGHEST;
        for (Answer<HelloReply> answer : heard.values()) {
            HelloReply reply = answer.reply();
            if (reply != null) {
                nodes.add(TopologyMapper.fromWire(reply.getNode()));
                level = Math.min(level, reply.getSupportedFeatureLevel());
            }
        }
        String configured = terms.settings().clusterId();
        String clusterId = configured == null ? UUID.randomUUID().toString() : configured;
        identity.accept(InitialTopology.draw(terms, nodes, clusterId).withFeatureLevel(level));
        log.atInfo()
                .addKeyValue("cluster", clusterId)
                .addKeyValue("nodes", nodes.size())
                .log("Created the initial topology of a new cluster");
        round();
    }

    private void offer(Verdict verdict) {
        FoundRequest request = FoundRequest.newBuilder()
                .setPlan(TopologyMapper.toWire(identity.requirePlan()))
                .addAllPeers(terms.peers().all())
                .build();
        gather(verdict.addresses(), address -> wire.found(address, request), heard -> {
            List<String> open = new ArrayList<>();
            heard.forEach((address, answer) -> {
                FoundReply reply = answer.reply();
                if (reply == null) {
                    open.add("no reply from peer " + address + ": " + answer.failure());
                } else if (!reply.getAccepted()) {
                    open.add("peer " + address + " refuses the initial topology: " + reply.getRefusal());
                }
            });
            if (open.isEmpty()) {
                round();
            } else {
                later(open);
            }
        });
    }

    private void replace(StoredIdentity me, List<String> cluster) {
        String address = cluster.get(replaceAttempts++ % cluster.size());
        ReplaceRequest request = ReplaceRequest.newBuilder()
                .setNode(TopologyMapper.toWire(terms.self().entry(me.nodeId())))
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .addAllPeers(terms.peers().all())
                .build();
        gather(List.of(address), to -> wire.replace(to, request), heard -> {
            Answer<ReplaceReply> answer = heard.get(address);
            ReplaceReply reply = answer == null ? null : answer.reply();
            String refusal = reply == null ? "(no reply)" : adoptTopology(me, reply);
            if (refusal.isEmpty()) {
                round();
            } else {
                String what = joining == null
                        ? "waiting to replace the node that had this address before the disk was lost; peer "
                        : "waiting for the topology of the cluster that admitted this node; peer ";
                later(List.of(what + address + " replies: " + refusal));
            }
        });
    }

    /**
     * Stores the topology of a running cluster if it is compatible with this node's configuration and contains this
     * node. Blocks on disk.
     *
     * @return the reason why the reply has no usable topology; empty on success
     */
    private String adoptTopology(StoredIdentity me, ReplaceReply reply) {
        if (!reply.getAccepted()) {
            return reply.getRefusal().isEmpty() ? "(refused without a reason)" : reply.getRefusal();
        }
        ClusterPlan plan;
        try {
            plan = TopologyMapper.fromWire(reply.getPlan());
        } catch (IllegalArgumentException e) {
            return "a malformed topology: " + e.getMessage();
        }
        List<String> differences = terms.differences(ImmutableSettings.of(plan));
        if (!differences.isEmpty()) {
            return String.join("; ", differences);
        }
        if (!plan.nodes().contains(terms.self().entry(me.nodeId()))) {
            return "its topology does not contain this node yet";
        }
        if (identity.stage() == BootstrapStage.BLANK) {
            identity.replace(plan);
            log.atInfo()
                    .addKeyValue("cluster", plan.clusterId())
                    .log(joining == null ? "Replacing the previous node at this address" : "Joining the cluster");
        }
        return "";
    }

    private void later(List<String> why) {
        idleRounds = why.equals(reasons) ? idleRounds + 1 : 0;
        if (idleRounds == 0) {
            log.atInfo().addKeyValue("reasons", why).log("This node is not in a cluster yet");
        }
        reasons = List.copyOf(why);
        thread.after(interval.toMillis() * Math.min(SLOWEST, 1 + idleRounds / 10), this::retry);
    }

    /**
     * Calls all addresses in parallel, and continues on the protocol's thread when every call has returned or failed.
     */
    private <T> void gather(
            List<String> addresses,
            Function<String, CompletableFuture<T>> call,
            Consumer<Map<String, Answer<T>>> next) {
        Map<String, Answer<T>> answers = new TreeMap<>();
        for (String address : addresses) {
            thread.when(call.apply(address), (reply, failure) -> {
                answers.put(address, new Answer<>(reply, failure == null ? "" : RpcFailureText.text(failure)));
                if (answers.size() == addresses.size()) {
                    attempt(() -> next.accept(answers));
                }
            });
        }
        if (addresses.isEmpty()) {
            next.accept(answers);
        }
    }

    /** Runs one step of the protocol. An exception is a local failure, not a peer's, so it ends the protocol. */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            inForce.completeExceptionally(e);
        }
    }
}
