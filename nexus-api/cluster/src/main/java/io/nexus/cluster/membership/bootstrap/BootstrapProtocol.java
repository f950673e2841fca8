package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.address.HeadlessService;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Action;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.CallResult;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Decision;
import io.nexus.cluster.membership.identity.BootstrapStage;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.FoundingSettings;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
 * <p>A node that the other nodes' peer lists omit adds itself to its own list. The lists then differ, so it takes part in
 * no bootstrap and can only join; see {@link AutoJoinAdmission}. Such nodes can outlive the disks of all listed ones. In
 * a StatefulSet, a blank node therefore asks the unlisted pods too; see {@link SurvivorPolicy}.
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
    private static final int MAX_BACKOFF_FACTOR = 6;

    private final NodeIdentity identity;
    private final BootstrapConfig config;
    private final BootstrapPolicy policy;
    private final BootstrapResponder responder;
    private final BootstrapTransport transport;
    private final EventThread thread;
    private final Duration interval;
    private final CompletableFuture<ClusterPlan> committed = new CompletableFuture<>();
    private volatile List<String> reasons = List.of("this node is starting");
    private volatile boolean closed;
    private int unchangedRounds;
    private int replaceAttempts;
    private @Nullable HeadlessService service;

    /** The reasons of the latest rounds. A node that asks several members in turn logs each one's refusal once. */
    private final Deque<String> recentReasons = new ArrayDeque<>();

    private @Nullable JoinClient joinClient;
    private @Nullable DiskRollbackCheck rollbackCheck;

    /**
     * @param thread runs the protocol; this object does not close it
     * @param interval the delay between two rounds of Hello; it grows up to sixfold while nothing changes
     */
    public BootstrapProtocol(
            NodeIdentity identity,
            BootstrapConfig config,
            BootstrapTransport transport,
            EventThread thread,
            Duration interval) {
        this.identity = identity;
        this.config = config;
        this.policy = new BootstrapPolicy(config);
        this.responder = new BootstrapResponder(identity, config, policy, thread);
        this.transport = transport;
        this.thread = thread;
        this.interval = interval;
    }

    public void start() {
        thread.run(this::startRound);
    }

    /**
     * Makes a restarting node check with its peers for rolled-back disks before it starts. Call before {@link #start}.
     */
    void checkForRollback(DiskRollbackCheck check) {
        rollbackCheck = check;
    }

    /** Makes a blank node ask every pod of the service before it bootstraps. Call before {@link #start}. */
    void surveyPodsOf(HeadlessService headlessService) {
        service = headlessService;
    }

    /** Makes a blank node join a running cluster instead of bootstrapping one. Call before {@link #start}. */
    void joinWith(JoinClient client) {
        joinClient = client;
    }

    /**
     * Completes with the topology once it is committed. Fails if the disk fails, if a disk was rolled back, or with
     * {@link JoinRefusedException}; the node must then stop.
     */
    public CompletableFuture<ClusterPlan> committed() {
        return committed;
    }

    /** Returns the reasons why this node is not in a cluster yet, for the operator; empty once it is. */
    public List<String> reasons() {
        List<String> all = new ArrayList<>(reasons);
        if (!committed.isDone()) {
            all.addAll(responder.recentProblems());
        }
        return all;
    }

    public BootstrapResponder responder() {
        return responder;
    }

    /** Stops the protocol: no further round begins. */
    @Override
    public void close() {
        closed = true;
    }

    private void startRound() {
        runStep(this::runRound);
    }

    private void runRound() {
        if (closed || committed.isDone()) {
            return;
        }
        StoredIdentity stored = identity.stored();
        ClusterPlan plan = stored.plan();
        JoinClient client = joinClient;
        DiskRollbackCheck check = rollbackCheck;
        if (stored.stage() == BootstrapStage.FOUNDED && check != null && plan != null) {
            checkDisks(stored, plan, check);
            return;
        }
        if (stored.stage().isCommitted() && plan != null) {
            reasons = List.of();
            if (client != null) {
                client.complete();
            }
            warnIfPeerListDiffers(plan);
            committed.complete(plan);
            return;
        }
        if (plan == null && client != null) {
            join(stored, client);
            return;
        }
        HelloRequest hello = hello(stored);
        callAll(policy.targets(stored), address -> transport.hello(address, hello), results -> decide(stored, results));
    }

    private void checkDisks(StoredIdentity stored, ClusterPlan plan, DiskRollbackCheck check) {
        HelloRequest hello = hello(stored);
        callAll(policy.targets(stored), to -> transport.hello(to, check.withMarkQuery(hello)), results -> {
            List<String> refusals = DiskRollbackCheck.reasonsToRepeat(results);
            if (!refusals.isEmpty()) {
                retryLater(refusals);
                return;
            }
            rollbackCheck = null;
            check.evaluate(results, plan)
                    .ifPresentOrElse(
                            cause -> stopAfterNotice(check, () -> committed.completeExceptionally(cause)),
                            () -> callAll(
                                    check.rolledBackAddresses(results),
                                    to -> transport.hello(to, check.withStopDemand(hello)),
                                    unused -> runRound()));
        });
    }

    /**
     * Runs the task that stops this node. If a majority was rolled back, this first tells those nodes, because they go on serving and
     * have no other way to notice their loss. A notice that gets lost is sent again at this node's next start.
     */
    void stopAfterNotice(DiskRollbackCheck check, Runnable stop) {
        StoredIdentity stored = identity.stored();
        ClusterPlan plan = stored.plan();
        if (plan == null || check.rolledBackPeers().checkMajority(plan).isEmpty()) {
            stop.run();
            return;
        }
        HelloRequest notice = check.withMajorityNotice(hello(stored));
        var unused = CompletableFuture.allOf(policy.targets(stored).stream()
                        .map(to -> transport.hello(to, notice))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> stop.run());
    }

    private HelloRequest hello(StoredIdentity stored) {
        ClusterPlan plan = stored.plan();
        return HelloRequest.newBuilder()
                .setFrom(TopologyMapper.toWire(config.self().entry(stored.nodeId())))
                .setClusterId(plan == null ? "" : plan.clusterId())
                .addAllPeers(config.peers().all())
                .build();
    }

    /**
     * Joins in two steps: first asks the cluster to admit this node, then fetches the topology from one of its nodes.
     */
    private void join(StoredIdentity stored, JoinClient client) {
        if (!client.peers().isEmpty()) {
            replace(stored, client.peers(), List.of());
            return;
        }
        thread.when(
                client.requestAdmission(config.self().entry(stored.nodeId()), config.settings()),
                (response, failure) -> runStep(() -> {
                    if (closed) {
                        return;
                    }
                    if (response != null) {
                        log.atInfo()
                                .addKeyValue("cluster", response.getClusterId())
                                .log("The cluster admitted this node");
                        client.onAdmitted(response);
                        runRound();
                        return;
                    }
                    Throwable cause = failure == null ? new IllegalStateException("no reply") : failure;
                    client.permanentFailure(cause)
                            .ifPresentOrElse(
                                    refusal -> committed.completeExceptionally(new JoinRefusedException(refusal)),
                                    () -> retryLater(List.of("the request to join the cluster at " + client.address()
                                            + " failed and will be retried: " + JoinClient.describe(cause))));
                }));
    }

    /**
     * Warns if {@code cluster.peers} differs from the topology. This is not an error: the list is needed again only
     * after a disk loss, and a node that joined with a token may have no list. With {@code cluster.auto_join},
     * the list omits the later nodes on purpose.
     */
    private void warnIfPeerListDiffers(ClusterPlan plan) {
        List<String> members = plan.nodes().stream().map(NodeEntry::peerAddr).toList();
        String difference = config.peers().difference(members);
        if (!difference.isEmpty()
                && !(config.autoJoin() && members.containsAll(config.peers().all()))) {
            log.atWarn()
                    .addKeyValue("cluster", difference)
                    .log("The cluster's nodes differ from cluster.peers, which this node needs to find its cluster"
                            + " if it loses its disk");
        }
    }

    private void decide(StoredIdentity stored, Map<String, CallResult<HelloReply>> results) {
        Decision decision = policy.decide(stored, results);
        HeadlessService pods = service;
        if (pods == null
                || closed
                || stored.plan() != null
                || decision.action() == Action.REPLACE
                || results.values().stream().anyMatch(result -> result.reply() == null)) {
            act(stored, results, decision);
            return;
        }
        thread.when(
                pods.unlistedPods(),
                (addresses, failure) -> runStep(() -> {
                    if (addresses == null) {
                        String reason = failure == null ? "" : RpcFailureText.text(failure);
                        act(stored, results, new Decision(Action.WAIT, List.of(reason), List.of()));
                        return;
                    }
                    callAll(addresses, pods::hello, unlisted -> {
                        Map<String, CallResult<HelloReply>> all = new TreeMap<>(results);
                        all.putAll(unlisted);
                        act(stored, results, SurvivorPolicy.revise(decision, all));
                    });
                }));
    }

    private void act(StoredIdentity storedBefore, Map<String, CallResult<HelloReply>> results, Decision decision) {
        StoredIdentity stored = identity.stored();
        if (closed || committed.isDone()) {
            return;
        }
        if (stored.stage() != storedBefore.stage()) {
            runRound();
            return;
        }
        switch (decision.action()) {
            case WAIT -> retryLater(decision.reasons());
            case CREATE_TOPOLOGY -> createTopology(stored, results);
            case PROPOSE -> propose(decision);
            case REPLACE -> replace(stored, decision.addresses(), decision.reasons());
            case START -> {
                identity.markCommitted();
                log.atInfo()
                        .addKeyValue("cluster", identity.requirePlan().clusterId())
                        .log("The initial topology is committed");
                runRound();
            }
        }
    }

    private void createTopology(StoredIdentity stored, Map<String, CallResult<HelloReply>> results) {
        List<NodeEntry> nodes = new ArrayList<>(List.of(config.self().entry(stored.nodeId())));
        List<FoundingSettings> others = new ArrayList<>();
        int level = FeatureLevel.HIGHEST;
        for (CallResult<HelloReply> result : results.values()) {
            HelloReply reply = result.reply();
            if (reply != null) {
                nodes.add(TopologyMapper.fromWire(reply.getNode()));
                others.add(reply.getSettings());
                level = Math.min(level, reply.getSupportedFeatureLevel());
            }
        }
        String configured = config.settings().clusterId();
        String clusterId = configured == null ? UUID.randomUUID().toString() : configured;
        int segments = policy.initialSegmentCount(results);
        identity.accept(
                InitialTopology.create(config.withSegmentCount(segments).withReplicationFor(others), nodes, clusterId)
                        .withFeatureLevel(level));
        log.atInfo()
                .addKeyValue("cluster", clusterId)
                .addKeyValue("nodes", nodes.size())
                .addKeyValue("segments", segments)
                .log("Created the initial topology of a new cluster");
        runRound();
    }

    private void propose(Decision decision) {
        FoundRequest request = FoundRequest.newBuilder()
                .setPlan(TopologyMapper.toWire(identity.requirePlan()))
                .setNamespace(config.namespace())
                .addAllPeers(config.peers().all())
                .build();
        callAll(decision.addresses(), address -> transport.propose(address, request), results -> {
            List<String> failures = new ArrayList<>();
            results.forEach((address, result) -> {
                FoundReply reply = result.reply();
                if (reply == null) {
                    failures.add("no reply from peer " + address + ": " + result.failure());
                } else if (!reply.getAccepted()) {
                    failures.add("peer " + address + " refuses the initial topology: " + reply.getRefusal());
                }
            });
            if (failures.isEmpty()) {
                runRound();
            } else {
                retryLater(failures);
            }
        });
    }

    /** @param advice the reasons to report before a member's refusal */
    private void replace(StoredIdentity stored, List<String> memberAddresses, List<String> advice) {
        String address = memberAddresses.get(replaceAttempts++ % memberAddresses.size());
        ReplaceRequest request = ReplaceRequest.newBuilder()
                .setNode(TopologyMapper.toWire(config.self().entry(stored.nodeId())))
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .setNamespace(config.namespace())
                .addAllPeers(config.peers().all())
                .build();
        callAll(List.of(address), to -> transport.replace(to, request), results -> {
            CallResult<ReplaceReply> result = results.get(address);
            ReplaceReply reply = result == null ? null : result.reply();
            String refusal = reply != null
                    ? adoptTopology(stored, reply)
                    : "(no reply" + (result == null ? "" : ": " + result.failure()) + ")";
            if (refusal.isEmpty()) {
                runRound();
            } else {
                List<String> waiting = new ArrayList<>(advice);
                waiting.add("waiting " + awaitedChange() + "; peer " + address + " replies: " + refusal);
                retryLater(waiting);
            }
        });
    }

    private String awaitedChange() {
        if (joinClient != null) {
            return "for the topology of the cluster that admitted this node";
        }
        return config.autoJoin()
                ? "to join the running cluster"
                : "to replace the node that had this address before the disk was lost";
    }

    /**
     * Stores the topology of a running cluster if it is compatible with this node's configuration and contains this
     * node. Blocks on disk.
     *
     * @return the reason why the reply has no usable topology; empty on success
     */
    private String adoptTopology(StoredIdentity stored, ReplaceReply reply) {
        if (!reply.getAccepted()) {
            return reply.getRefusal().isEmpty() ? "(refused without a reason)" : reply.getRefusal();
        }
        ClusterPlan plan;
        try {
            plan = TopologyMapper.fromWire(reply.getPlan());
        } catch (IllegalArgumentException e) {
            return "a malformed topology: " + e.getMessage();
        }
        List<String> differences = config.differences(ImmutableSettings.of(plan));
        if (!differences.isEmpty()) {
            return String.join("; ", differences);
        }
        if (!plan.nodes().contains(config.self().entry(stored.nodeId()))) {
            return "its topology does not contain this node yet";
        }
        if (identity.stage() == BootstrapStage.BLANK) {
            identity.joinRunningCluster(plan);
            log.atInfo()
                    .addKeyValue("cluster", plan.clusterId())
                    .log(
                            joinClient == null && !config.autoJoin()
                                    ? "Replacing the previous node at this address"
                                    : "Joining the cluster");
        }
        return "";
    }

    private void retryLater(List<String> newReasons) {
        // A member without a quorum says for how many seconds it has had none, which is no news.
        String gist = newReasons.toString().replaceAll("\\d+ s\\b", "");
        unchangedRounds = recentReasons.contains(gist) ? unchangedRounds + 1 : 0;
        if (unchangedRounds == 0) {
            if (recentReasons.size() == PeerAddresses.MOST) {
                recentReasons.removeFirst();
            }
            recentReasons.addLast(gist);
            log.atInfo().addKeyValue("reasons", newReasons).log("This node is not in a cluster yet");
        }
        reasons = List.copyOf(newReasons);
        thread.after(interval.toMillis() * Math.min(MAX_BACKOFF_FACTOR, 1 + unchangedRounds / 10), this::startRound);
    }

    /**
     * Calls all addresses in parallel, and continues on the protocol's thread when every call has returned or failed.
     */
    private <T> void callAll(
            List<String> addresses,
            Function<String, CompletableFuture<T>> call,
            Consumer<Map<String, CallResult<T>>> next) {
        Map<String, CallResult<T>> results = new TreeMap<>();
        for (String address : addresses) {
            thread.when(call.apply(address), (reply, failure) -> {
                results.put(address, new CallResult<>(reply, failure == null ? "" : RpcFailureText.text(failure)));
                if (results.size() == addresses.size()) {
                    runStep(() -> next.accept(results));
                }
            });
        }
        if (addresses.isEmpty()) {
            next.accept(results);
        }
    }

    /** Runs one step of the protocol. An exception is a local failure, not a peer's, so it ends the protocol. */
    private void runStep(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            committed.completeExceptionally(e);
        }
    }
}
