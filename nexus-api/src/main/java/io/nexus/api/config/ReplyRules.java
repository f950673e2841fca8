package io.nexus.api.config;

import java.util.List;

/**
 * How an entry of the RADIUS clients file reads the AAA server's replies.
 *
 * @param noAddress the logins that get no address from a pool; their static addresses are still checked
 * @param ignored the logins and reports whose addresses belong to another network, such as a VRF
 */
public record ReplyRules(NetmaskMeaning netmask, List<LoginExemption> noAddress, List<LoginExemption> ignored) {
    /** The rules of an entry that sets none. */
    public static final ReplyRules DEFAULT = new ReplyRules(NetmaskMeaning.AUTO, List.of(), List.of());

    public ReplyRules {
        noAddress = List.copyOf(noAddress);
        ignored = List.copyOf(ignored);
    }
}
