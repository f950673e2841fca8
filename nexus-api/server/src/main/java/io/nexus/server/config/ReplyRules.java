package io.nexus.server.config;

import java.util.List;

/**
 * How an entry of the RADIUS clients file reads the AAA server's replies.
 *
 * @param noAddress the logins that get no address from a pool; their static addresses are still checked
 * @param ignored the logins and reports whose addresses belong to another network, such as a VRF
 * @param alwaysSendsClass whether Nexus adds its Class to a reply that has the AAA server's
 * @param reauthenticates decides whether a learning pool may turn an Access-Accept into an Access-Reject
 */
public record ReplyRules(
        NetmaskMeaning netmask,
        List<LoginExemption> noAddress,
        List<LoginExemption> ignored,
        boolean alwaysSendsClass,
        Reauthenticates reauthenticates) {
    /** The rules of an entry that sets none. */
    public static final ReplyRules DEFAULT =
            new ReplyRules(NetmaskMeaning.AUTO, List.of(), List.of(), false, Reauthenticates.AUTO);

    public ReplyRules {
        noAddress = List.copyOf(noAddress);
        ignored = List.copyOf(ignored);
    }
}
