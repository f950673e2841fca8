package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.address.HeadlessService;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Action;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.CallResult;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Decision;
import io.nexus.cluster.peer.v1.HelloReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Revises the decision of a blank pod once it has asked every pod of its {@link HeadlessService}. A <em>survivor</em> is
 * a pod that belongs to a cluster. A blank pod bootstraps only if every pod has replied and none is a survivor. If all
 * survivors belong to one cluster, the pod joins that cluster. Pure.
 */
final class SurvivorPolicy {
    private SurvivorPolicy() {}

    /**
     * @param decision the decision that follows from the listed peers alone
     * @param results the result of Hello to every other pod, listed or not, by address
     */
    static Decision revise(Decision decision, Map<String, CallResult<HelloReply>> results) {
        List<String> reasons = new ArrayList<>();
        Map<String, List<HelloReply>> survivors = new TreeMap<>();
        results.forEach((address, result) -> {
            HelloReply reply = result.reply();
            if (reply == null) {
                reasons.add("the pod at " + address + " may belong to a cluster, but does not reply ("
                        + result.failure() + "): wait until it has started, or delete it if its machine is lost");
            } else if (reply.getInForce()) {
                survivors
                        .computeIfAbsent(reply.getClusterId(), id -> new ArrayList<>())
                        .add(reply);
            }
        });
        if (survivors.isEmpty()) {
            return reasons.isEmpty() ? decision : new Decision(Action.WAIT, reasons, List.of());
        }
        String clusters = survivors.entrySet().stream()
                .map(cluster -> "cluster " + cluster.getKey() + " runs on " + names(cluster.getValue()))
                .collect(Collectors.joining(", and "));
        if (survivors.size() > 1) {
            reasons.add(clusters + ": delete the volumes and pods of the cluster that is not needed");
            return new Decision(Action.WAIT, reasons, List.of());
        }
        Action action = reasons.isEmpty() ? Action.REPLACE : Action.WAIT;
        reasons.add(clusters + ", so this pod will join it instead of bootstrapping a new one. If that cluster has lost"
                + " its quorum for good, run `nexus segment recover` on one of those pods; see"
                + " docs/operations/kubernetes.md");
        List<String> addresses = survivors.values().stream()
                .flatMap(List::stream)
                .map(reply -> reply.getNode().getPeerAddr())
                .sorted()
                .toList();
        return new Decision(action, reasons, addresses);
    }

    private static String names(List<HelloReply> replies) {
        return replies.stream().map(reply -> reply.getNode().getName()).sorted().collect(Collectors.joining(", "));
    }
}
