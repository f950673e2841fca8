package io.nexus.cli.system.lab;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** What the network between the nodes is like, each direction of each pair. Immutable. */
public final class Shape {
    /**
     * One direction from one node to another.
     *
     * @param lossPercent from 0 to 100
     */
    public record Link(int lossPercent, int delayMillis, int jitterMillis) {
        public static final Link CLEAR = new Link(0, 0, 0);
        public static final Link CUT = new Link(100, 0, 0);

        public boolean isCut() {
            return lossPercent >= 100;
        }
    }

    /** Which directions are cut. */
    @FunctionalInterface
    private interface Cut {
        boolean between(int from, int to);
    }

    private final Link[][] links;

    private Shape(Link[][] links) {
        this.links = links;
    }

    public int nodes() {
        return links.length;
    }

    public Link link(int from, int to) {
        return links[from][to];
    }

    /**
     * The same between some of more hosts; nothing is wrong with the others.
     *
     * @param places the host of each node of this shape
     */
    public Shape among(int hosts, List<Integer> places) {
        Link[][] all = new Link[hosts][hosts];
        for (int from = 0; from < hosts; from++) {
            for (int to = 0; to < hosts; to++) {
                int a = places.indexOf(from);
                int b = places.indexOf(to);
                all[from][to] = a < 0 || b < 0 ? Link.CLEAR : links[a][b];
            }
        }
        return new Shape(all);
    }

    public static Shape clear(int nodes) {
        return cut(nodes, (from, to) -> false);
    }

    /** Two sides that do not hear each other. */
    public static Shape halves(int nodes, Set<Integer> side) {
        return cut(nodes, (from, to) -> side.contains(from) != side.contains(to));
    }

    /** One node hears all and is heard by all; the others, to its left and to its right, only their own side. */
    public static Shape bridge(int nodes, int middle) {
        return cut(
                nodes,
                (from, to) -> from != middle && to != middle && side(nodes, middle, from) != side(nodes, middle, to));
    }

    private static boolean side(int nodes, int middle, int node) {
        return (node - middle + nodes) % nodes <= nodes / 2;
    }

    /** Each node hears a majority, and no two of them the same one. For five nodes and more. */
    public static Shape ring(int nodes) {
        int near = Math.max(1, (nodes / 2 + 1) / 2); // it and so many on each side are just a majority
        return cut(nodes, (from, to) -> {
            int distance = Math.floorMod(from - to, nodes);
            return Math.min(distance, nodes - distance) > near;
        });
    }

    /** It is heard and does not hear. */
    public static Shape deaf(int nodes, int node) {
        return cut(nodes, (from, to) -> to == node);
    }

    /** It hears and is not heard. */
    public static Shape mute(int nodes, int node) {
        return cut(nodes, (from, to) -> from == node);
    }

    /** All directions alike. */
    public static Shape all(int nodes, Link link) {
        Link[][] links = new Link[nodes][nodes];
        for (Link[] row : links) {
            Arrays.fill(row, link);
        }
        return new Shape(links);
    }

    private static Shape cut(int nodes, Cut cut) {
        Link[][] links = new Link[nodes][nodes];
        for (int from = 0; from < nodes; from++) {
            for (int to = 0; to < nodes; to++) {
                links[from][to] = from != to && cut.between(from, to) ? Link.CUT : Link.CLEAR;
            }
        }
        return new Shape(links);
    }
}
