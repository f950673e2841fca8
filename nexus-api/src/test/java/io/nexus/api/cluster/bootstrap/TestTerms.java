package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.identity.HardSettings;
import io.nexus.api.cluster.identity.NodeAddresses;
import io.nexus.api.common.PeerAddresses;

/** Terms that tests found clusters with. */
public final class TestTerms {
    public static final HardSettings SETTINGS = new HardSettings(null, 12, 7, HardSettings.FORMAT_VERSION, 20);

    private TestTerms() {}

    public static FoundingTerms of(PeerAddresses peers) {
        return of(peers, SETTINGS);
    }

    static FoundingTerms of(PeerAddresses peers, HardSettings settings) {
        return new FoundingTerms(addresses(peers.self()), peers, settings, 3);
    }

    public static NodeAddresses addresses(String peerAddr) {
        return new NodeAddresses(
                "name-" + peerAddr, peerAddr, "raft-" + peerAddr, "grpc-" + peerAddr, "http-" + peerAddr);
    }
}
