package io.nexus.cli.system.kubernetes;

import io.nexus.cli.system.lab.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Network namespaces on one bridge. The bridge has a namespace of its own, in which clients and probes run, so nothing
 * is connected to this machine's network. No address is used twice.
 */
public final class PodNetwork implements AutoCloseable {
    private static final String SUBNET = "10.79.0.";
    private static final String UNUSED_MAC = "02:4e:58:00:00:fe";

    private final String hub = "nexuspods" + ProcessHandle.current().pid();
    private final List<Endpoint> endpoints = new ArrayList<>();
    private int addressesUsed;

    public record Endpoint(String namespace, String address) {
        public List<String> enter() {
            return PodNetwork.enter(namespace);
        }
    }

    /** Returns why this process cannot create namespaces, or empty if it can. */
    public static Optional<String> problem() {
        return Shell.attempt("unshare", "--net", "--mount", "--pid", "--fork", "ip", "link", "add", "type", "veth");
    }

    public PodNetwork() {
        Shell.run("ip", "netns", "add", hub);
        ip(hub, "link add name br0 up type bridge");
        ip(hub, "addr add " + SUBNET + "254/24 dev br0");
    }

    public List<String> enterHub() {
        return enter(hub);
    }

    public Endpoint attach() {
        int host = ++addressesUsed;
        Endpoint endpoint = new Endpoint(hub + "-" + host, SUBNET + host);
        Shell.run("ip", "netns", "add", endpoint.namespace);
        endpoints.add(endpoint);
        ip(hub, "link add name pod" + host + " up master br0 type veth peer name eth0 netns " + endpoint.namespace);
        ip(endpoint.namespace, "addr add " + endpoint.address + "/24 dev eth0");
        ip(endpoint.namespace, "link set eth0 up");
        ip(endpoint.namespace, "link set lo up");
        return endpoint;
    }

    /** Removes the endpoint silently: the others see no FIN, reset, ARP failure or ICMP error. */
    void detach(Endpoint endpoint) {
        endpoints.remove(endpoint);
        for (Endpoint other : endpoints) {
            ip(
                    other.namespace,
                    "neigh replace " + endpoint.address + " lladdr " + UNUSED_MAC + " nud permanent dev eth0");
        }
        ip(endpoint.namespace, "link del eth0");
        Shell.run("ip", "netns", "del", endpoint.namespace);
    }

    private static List<String> enter(String namespace) {
        return List.of("nsenter", "--net=/var/run/netns/" + namespace);
    }

    private static void ip(String namespace, String arguments) {
        Shell.run(("ip -n " + namespace + " " + arguments).split(" "));
    }

    @Override
    public void close() {
        endpoints.forEach(endpoint -> Shell.attempt("ip", "netns", "del", endpoint.namespace));
        Shell.attempt("ip", "netns", "del", hub);
    }
}
