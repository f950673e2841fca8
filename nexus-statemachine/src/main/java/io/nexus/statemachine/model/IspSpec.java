package io.nexus.statemachine.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What an operator says of one ISP (or brand, or wholesale customer): which realm its subscribers log in with, and what
 * they get.
 *
 * @param id unique in the cluster
 * @param name for people; may be empty
 * @param realm what follows the {@code @} in a user name, lower case; unique in the cluster, empty: none
 * @param pools ids of pools and groups, in order of preference
 * @param dns name servers for its subscribers
 * @param attributes RADIUS attributes of its replies, by name
 * @param loginPolicy how RADIUS logins are admitted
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
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes)); // sorted: encoded the same everywhere
    }

    /** With the default login policy. */
    public IspSpec(
            String id,
            String name,
            String realm,
            List<String> pools,
            List<Prefix> dns,
            Map<String, String> attributes) {
        this(id, name, realm, pools, dns, attributes, LoginPolicy.DEFAULT);
    }

    /** The lowest {@link FeatureLevel} at which a node may store this configuration. */
    public int requiredFeatureLevel() {
        return loginPolicy.equals(LoginPolicy.DEFAULT) ? FeatureLevel.BASE : FeatureLevel.LEVEL_1;
    }

    public IspSpec withLoginPolicy(LoginPolicy policy) {
        return new IspSpec(id, name, realm, pools, dns, attributes, policy);
    }

    public IspSpec withPools(List<String> otherPools) {
        return new IspSpec(id, name, realm, otherPools, dns, attributes, loginPolicy);
    }
}
