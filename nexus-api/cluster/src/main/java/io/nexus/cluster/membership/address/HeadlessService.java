package io.nexus.cluster.membership.address;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.peer.v1.HelloReply;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The headless service of a Kubernetes StatefulSet. Its DNS name resolves to the address of every pod, including the
 * pods that {@code cluster.peers} does not list. Thread-safe; never blocks.
 */
public final class HeadlessService {
    /** Far more than the largest cluster has, with room for pods that are terminating. */
    private static final int ADDRESSES_MAX = 64;

    /**
     * Matches {@code SET-N.SERVICE:PORT}. The service is either one label that starts with the set's name, as in
     * {@code nexus-0.nexus}, or qualified, as in {@code db-0.pods.ipam.svc}. {@code node-1.example.net} is no pod.
     */
    private static final Pattern POD = Pattern.compile(
            "([a-z0-9-]+)-\\d+\\.(\\1[a-z0-9-]*|[a-z0-9-]+\\.[a-z0-9-]+\\.svc(?:\\.[a-z0-9.-]*)?):\\d+");

    private final String name;
    private final PeerAddresses peers;
    private final Resolver resolver;
    private final BiFunction<String, String, CompletableFuture<HelloReply>> hello;

    /** Resolves a host name, and may block. */
    @FunctionalInterface
    public interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private HeadlessService(
            String name,
            PeerAddresses peers,
            Resolver resolver,
            BiFunction<String, String, CompletableFuture<HelloReply>> hello) {
        this.name = name;
        this.peers = peers;
        this.resolver = resolver;
        this.hello = hello;
    }

    /**
     * Returns the service if all peers are named like pods of one service.
     *
     * @param hello calls the first address, and verifies the server's certificate against the second
     */
    public static Optional<HeadlessService> of(
            PeerAddresses peers, Resolver resolver, BiFunction<String, String, CompletableFuture<HelloReply>> hello) {
        return nameOf(peers).map(name -> new HeadlessService(name, peers, resolver, hello));
    }

    /** Returns the service's DNS name if all peers are named like pods of one service. */
    public static Optional<String> nameOf(PeerAddresses peers) {
        Set<String> names = peers.all().stream().map(HeadlessService::serviceOf).collect(Collectors.toSet());
        return names.size() == 1 && !names.contains("") ? names.stream().findFirst() : Optional.empty();
    }

    /** Returns the empty string if the address is not that of a pod. */
    private static String serviceOf(String address) {
        Matcher pod = POD.matcher(address);
        return pod.matches() ? pod.group(2) : "";
    }

    /**
     * Returns the peer addresses of the pods that {@code cluster.peers} does not list. The future fails, with a message
     * for the operator, unless DNS gives an answer that is recent enough to contain every listed pod.
     */
    public CompletableFuture<List<String>> unlistedPods() {
        return CompletableFuture.supplyAsync(this::resolveUnlistedPods, Threads.daemons("pod-lookup")::start);
    }

    private List<String> resolveUnlistedPods() {
        Set<String> all = resolve(name);
        if (all.size() > ADDRESSES_MAX) {
            throw incomplete("it has " + all.size() + " addresses, and the limit is " + ADDRESSES_MAX);
        }
        Set<String> unlisted = new TreeSet<>(all);
        for (String peer : peers.all()) {
            String host = peer.substring(0, peer.lastIndexOf(':'));
            if (!unlisted.removeAll(resolve(host))) {
                throw incomplete("it does not list " + host + " yet");
            }
        }
        String port = peers.self().substring(peers.self().lastIndexOf(':'));
        return unlisted.stream()
                .map(ip -> (ip.contains(":") ? "[" + ip + "]" : ip) + port)
                .toList();
    }

    private Set<String> resolve(String host) {
        try {
            Set<String> addresses = new TreeSet<>();
            for (InetAddress address : resolver.resolve(host)) {
                addresses.add(address.getHostAddress());
            }
            return addresses;
        } catch (UnknownHostException e) {
            throw incomplete("the name " + host + " does not resolve");
        }
    }

    private IllegalStateException incomplete(String cause) {
        return new IllegalStateException("cannot ask the other pods of service " + name + " whether a cluster exists: "
                + cause + ". If this lasts, check cluster DNS, and that the service is headless and sets"
                + " publishNotReadyAddresses");
    }

    /** Asks the pod at an IP address for its state. The pods share a certificate, so it must cover this pod's name. */
    public CompletableFuture<HelloReply> hello(String address) {
        return hello.apply(address, peers.self());
    }
}
