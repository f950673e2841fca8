package io.nexus.cli.transfer.migration;

import io.nexus.cli.transfer.migration.Migration.Line;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** A random ISP before its migration. Names and addresses have the placeholder of {@link Migration}. */
final class InventedIsp {
    /** The third octets of the subnets that have ranges. */
    static final List<Integer> SUBNETS = List.of(0, 1, 200);
    /** The third octet of the subnet that has only a fixed address. */
    static final int FIXED_SUBNET = 90;

    /** What only some formats can state. */
    enum Feature {
        /** Pools and users have names. Otherwise a MAC address identifies a customer. */
        NAMES,
        /** An AAA server has the fixed addresses. It strips realms and ignores case. */
        AAA,
        ROUTES,
        /** A session names its BNG. */
        BNG,
        PREFIX_SESSIONS,
        DELEGATED_64
    }

    /** Consecutive addresses or delegated prefixes of a pool. */
    record Range(String pool, List<String> addresses) {
        String first() {
            return addresses.get(0);
        }

        String last() {
            return addresses.get(addresses.size() - 1);
        }
    }

    /**
     * A customer with a fixed address or a running session.
     *
     * @param name the name in the files, which the line may spell differently
     * @param route the customer's routed block, or an empty string
     */
    record Customer(String name, Line line, String pool, String address, String route) {
        boolean delegated() {
            return address.contains(":");
        }
    }

    final List<Range> ranges = new ArrayList<>();
    /** Four delegated prefixes, which fill {@link #delegationBlock}. */
    final Range prefixes;

    final int delegatedLength;
    final List<Customer> fixed = new ArrayList<>();
    final List<Customer> sessions = new ArrayList<>();
    /** The addresses that each pool has for newcomers. */
    final Map<String, List<String>> free = new LinkedHashMap<>();

    private final Random random;
    private final Set<Feature> features;
    private final Map<Integer, Integer> nextHost = new HashMap<>();

    InventedIsp(Random random, Set<Feature> features) {
        this.random = random;
        this.features = features;
        for (String pool :
                List.of("homes~", "shops~", "homes~", "shops~", "homes~").subList(0, 3 + random.nextInt(3))) {
            // The first two ranges put two names into one /24.
            addRange(pool, ranges.size() < 2 ? 0 : pick(SUBNETS));
        }
        addFixed("homes~", take(FIXED_SUBNET, 1, 1).get(0));

        delegatedLength = pick(features.contains(Feature.DELEGATED_64) ? List.of(56, 60, 64) : List.of(56, 60));
        prefixes = new Range(
                "prefixes~",
                IntStream.range(0, 4)
                        .mapToObj(i ->
                                "2001:db8:~:%x::/%d".formatted(0x1000 + (i << (64 - delegatedLength)), delegatedLength))
                        .toList());
        populate(prefixes, features.contains(Feature.PREFIX_SESSIONS));
    }

    /** Returns the first customer whose fixed address lies outside the ranges. */
    Customer unpooled() {
        return fixed.stream()
                .filter(customer ->
                        ranges.stream().noneMatch(range -> range.addresses().contains(customer.address())))
                .findFirst()
                .orElseThrow();
    }

    String delegationBlock() {
        return "2001:db8:~:1000::/" + (delegatedLength - 2);
    }

    private void addRange(String pool, int subnet) {
        Range range = new Range(pool, take(subnet, 1 + random.nextInt(5), 1));
        ranges.add(range);
        populate(range, true);
        if (random.nextBoolean() || ranges.size() == 1) {
            addFixed(pool, take(subnet, 1, 1).get(0));
        }
    }

    /** Gives each address to a session, a fixed customer or nobody. */
    private void populate(Range range, boolean withSessions) {
        List<String> unused = free.computeIfAbsent(range.pool(), pool -> new ArrayList<>());
        for (String address : range.addresses()) {
            int draw = random.nextInt(6);
            if (withSessions && (draw < 2 || sessions.isEmpty())) {
                Line line = newLine();
                sessions.add(new Customer(line.user(), line, range.pool(), address, ""));
            } else if (draw == 2) {
                addFixed(range.pool(), address);
            } else {
                unused.add(address);
            }
        }
    }

    private void addFixed(String pool, String address) {
        Line line = newLine();
        String name = line.user();
        String route = "";
        if (features.contains(Feature.AAA)) {
            line = new Line(pick(List.of(name, name + "@isp.example", name.toUpperCase(Locale.ROOT))), line.port());
        }
        if (features.contains(Feature.ROUTES) && !address.contains(":") && random.nextBoolean()) {
            route = take(pick(SUBNETS), 4, 4).get(0) + "/30";
        }
        fixed.add(new Customer(name, line, pool, address, route));
    }

    private Line newLine() {
        int port = 1 + fixed.size() + sessions.size();
        Line named = new Line("user~-" + port, port);
        return features.contains(Feature.NAMES) ? named : new Line(named.mac(), port);
    }

    /** Returns a subnet's next unused addresses, often after a hole. Only PPP uses the address that ends in 0. */
    private List<String> take(int subnet, int count, int alignment) {
        int next = nextHost.getOrDefault(subnet, features.contains(Feature.NAMES) ? 0 : 1) + pick(List.of(0, 1, 2, 9));
        int first = (next + alignment - 1) / alignment * alignment;
        nextHost.put(subnet, first + count);
        return IntStream.range(first, first + count)
                .mapToObj(host -> "10.~." + subnet + "." + host)
                .toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
