package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.membership.PeerAddresses;
import java.util.ArrayList;
import java.util.List;

/** The names that the manifests in {@code conf/kubernetes} give a cluster in one namespace. */
public final class KubernetesNames {
    /** The subdirectory whose files make up the secret. */
    public static final String DIRECTORY = "pods";

    public static final String SECRET = "nexus-tls";
    public static final String CLIENT_SERVICE = "nexus-client";

    /** The name of both the StatefulSet and its headless service. */
    private static final String STATEFUL_SET = "nexus";

    private final String namespace;

    private KubernetesNames(String namespace) {
        this.namespace = namespace;
    }

    public static KubernetesNames of(String namespace) {
        if (!namespace.matches(Names.LABEL)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The namespace '" + namespace
                            + "' is invalid. Use at most 63 lower-case letters, digits and hyphens.");
        }
        return new KubernetesNames(namespace);
    }

    /** Returns the DNS names of both services and of every pod that the cluster can ever have. */
    List<String> hosts() {
        List<String> hosts = new ArrayList<>();
        for (String suffix :
                List.of("." + namespace + ".svc", "." + namespace, "." + namespace + ".svc.cluster.local")) {
            hosts.addAll(List.of(CLIENT_SERVICE + suffix, STATEFUL_SET + suffix, "*." + STATEFUL_SET + suffix));
        }
        hosts.addAll(List.of(CLIENT_SERVICE, STATEFUL_SET));
        // OpenSSL ignores a wildcard that only one label follows.
        for (int ordinal = 0; ordinal < PeerAddresses.MOST; ordinal++) {
            hosts.add(STATEFUL_SET + "-" + ordinal + "." + STATEFUL_SET);
        }
        return hosts;
    }
}
