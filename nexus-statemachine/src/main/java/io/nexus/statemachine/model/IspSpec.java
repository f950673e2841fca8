package io.nexus.statemachine.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration of one ISP, brand or wholesale customer: the realm that its subscribers log in with, and the pools
 * and settings that they get.
 *
 * @param id unique in the cluster
 * @param name a display name; may be empty
 * @param realm the part of a user name after the {@code @}, in lower case and unique in the cluster; empty if none
 * @param pools the ids of pools and pool groups, in order of preference
 * @param dns the name servers for its subscribers
 * @param attributes the attributes to add to its RADIUS replies, by name
 * @param loginPolicy the admission rules for RADIUS logins
 */
public record IspSpec(
        String id,
        String name,
        String realm,
        List<String> pools,
        List<Prefix> dns,
        Map<String, String> attributes,
        LoginPolicy loginPolicy) {
    public IspSpec {
        pools = List.copyOf(pools);
        dns = List.copyOf(dns);
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes)); // sorted for a deterministic encoding
    }

    /** The lowest {@link FeatureLevel} at which a node may store this configuration. */
    public int requiredFeatureLevel() {
        if (loginPolicy.takeOver()) {
            return FeatureLevel.LEVEL_3;
        }
        return loginPolicy.equals(LoginPolicy.DEFAULT) ? FeatureLevel.BASE : FeatureLevel.LEVEL_1;
    }

    public IspSpec withLoginPolicy(LoginPolicy policy) {
        return new IspSpec(id, name, realm, pools, dns, attributes, policy);
    }

    public IspSpec withPools(List<String> otherPools) {
        return new IspSpec(id, name, realm, otherPools, dns, attributes, loginPolicy);
    }
}
