package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeAddresses;

/** Terms that tests found clusters with. */
public final class TestTerms {
    public static final ImmutableSettings SETTINGS =
            new ImmutableSettings(null, 12, 7, ImmutableSettings.FORMAT_VERSION, 20);

    private TestTerms() {}

    public static BootstrapConfig of(PeerAddresses peers) {
        return of(peers, SETTINGS);
    }

    static BootstrapConfig of(PeerAddresses peers, ImmutableSettings settings) {
        return new BootstrapConfig(addresses(peers.self()), peers, settings, 3, "nexus", false, true, false);
    }

    public static NodeAddresses addresses(String peerAddr) {
        return new NodeAddresses(
                "name-" + peerAddr, peerAddr, "raft-" + peerAddr, "grpc-" + peerAddr, "http-" + peerAddr);
    }
}
