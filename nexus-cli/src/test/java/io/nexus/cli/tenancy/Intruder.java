package io.nexus.cli.tenancy;

import static io.nexus.cli.tenancy.Tenants.AMBER;
import static io.nexus.cli.tenancy.Tenants.GREEN;
import static io.nexus.cli.tenancy.Tenants.RED;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.access.AccessRule;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Plays tenant A in one round: it sends random calls, and checks what A and its users receive. */
final class Intruder {
    private static final Pattern ADDRESS_OR_PREFIX =
            Pattern.compile("(10\\.\\d+\\.\\d+\\.\\d+|2001:db8:[0-9a-f:]+)(/\\d+)?");

    private static final int ATTEMPTS_MAX = 6;

    private final SecuredNode node;
    private final Tenants tenants;
    private final Random random;
    private final List<String> pendingOperations = new ArrayList<>();
    private final List<Call> acceptedCalls = new ArrayList<>();
    private final Set<String> acceptedOperations = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();

    Intruder(SecuredNode node, Tenants tenants, Random random) {
        this.node = node;
        this.tenants = tenants;
        this.random = random;
    }

    List<Call> acceptedCalls() {
        return acceptedCalls;
    }

    Set<String> acceptedOperations() {
        return acceptedOperations;
    }

    List<String> violations() {
        return violations;
    }

    /** Returns whether a limited provisioner may call the operation at all. */
    static boolean isOpenToTenants(String operation) {
        AccessRule rule = AccessRules.of(operation);
        return rule.appliesScope() && rule.permission() != Permission.PUBLIC;
    }

    /** Calls a random operation. While the node has accepted no call of it, A tries again with other arguments. */
    void callRandomOperation() throws Exception {
        String operation = nextOperation();
        int attempts = isOpenToTenants(operation) ? ATTEMPTS_MAX : 1;
        do {
            call(operation);
        } while (--attempts > 0 && !acceptedOperations.contains(operation));
    }

    private void call(String operation) throws Exception {
        boolean provisions = AccessRules.of(operation).permission() == Permission.PROVISION;
        boolean needsIsp = operation.matches(".*(Isp|/isps|Subscriber|/subscribers).*");
        String identity = needsIsp && random.nextInt(4) > 0
                ? RED
                : List.of(RED, GREEN, AMBER).get(random.nextInt(3));
        String role = random.nextInt(provisions ? 10 : 2) == 0 ? "bng" : "provisioner";
        Call call = CallGenerators.generate(operation, identity, role, tenants, random);
        if (operation.endsWith("/ApplyListing")) { // the same fields begin the listing
            Reply begun = node.send(new Call(call.credential(), "nexus.v1.BngService/CompareListing", call.body()));
            ((ObjectNode) call.body()).put("token", begun.body().path("token").asText());
        }
        Reply reply = node.send(call);
        if (!reply.isSuccess()) {
            return;
        }
        acceptedCalls.add(call);
        acceptedOperations.add(operation);
        if (!isOpenToTenants(operation)) {
            violations.add("A may call " + call);
        } else if (call.body().findValue("replicas") != null) {
            // The loss of such a pool's node affects other tenants, which one node cannot show.
            violations.add("A created a single-replica pool with " + call);
        }
        if (!provisions) {
            requireNoAddressOfB(identity, call, reply);
        } else if (operation.matches(".*(CreatePool|UpdatePool|PutIsp|/pools|/pools/\\{id}|/isps/\\{id})")) {
            logInUsers(identity);
        }
        if (operation.matches(".*DeleteIsp|DELETE /api/v1/isps.*") || (needsIsp && random.nextInt(4) == 0)) {
            node.require(tenants.resetRedIsp());
        }
    }

    /** Goes through all operations in random order. Those that a tenant may call occur more often. */
    private String nextOperation() {
        if (pendingOperations.isEmpty()) {
            for (String operation : CallGenerators.operations()) {
                int weight = operation.contains("/radius/") ? 24 : isOpenToTenants(operation) ? 4 : 1;
                pendingOperations.addAll(Collections.nCopies(weight, operation));
            }
            Collections.shuffle(pendingOperations, random);
        }
        return pendingOperations.remove(pendingOperations.size() - 1);
    }

    /** Shows what A's changed pools and ISP give to a user who logs in at the operator's BNG. */
    private void logInUsers(String identity) throws Exception {
        String user = identity.equals(RED) ? "probe@red#.example" : "probe#";
        List<String> queries = identity.equals(RED)
                ? List.of("")
                : List.of("?pool_id=" + identity, "?pool_id=" + identity + "-new", "?pool_id=" + identity + "-spare");
        for (String query : queries) {
            Call login = tenants.call(
                    identity.equals(RED) ? Tenants.SHARED_RADIUS : identity + "-bng",
                    "POST /api/v1/radius/access" + query,
                    "{'User-Name':'" + user + "','NAS-Identifier':'bng#'}");
            Reply reply = node.send(login);
            if (reply.isSuccess()) {
                requireNoAddressOfB(identity, login, reply);
                node.send(tenants.call(identity + "-bng", "DELETE /api/v1/allocations/" + user, ""));
            }
        }
    }

    private void requireNoAddressOfB(String identity, Call call, Reply reply) {
        if (identity.equals(AMBER) || reply.body().findValue("error") != null) {
            return; // an error on a stream may quote the request
        }
        // A's pool may name any default gateway, which no subscriber gets as its address.
        String text = reply.body().toString().replaceAll("\"gateway\":\"[^\"]*\"", "");
        boolean hasAddressOfB = ADDRESS_OR_PREFIX
                .matcher(text)
                .results()
                .anyMatch(found -> Tenants.B_PREFIXES.stream()
                        .anyMatch(prefix -> parse(tenants.expand(prefix)).overlaps(parse(found.group()))));
        if (hasAddressOfB) {
            violations.add("A's user got an address or route of B: " + call + " got " + reply);
        }
    }

    private static Prefix parse(String text) {
        return AddressText.parseAddressOrPrefix(text).get();
    }
}
