package io.nexus.server.radius.transport;

import io.nexus.server.config.LoginExemption;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Applies the {@code no_address} and {@code ignore} rules of the clients file in any spelling of their values. For example,
 * {@code Class=vpn} equals {@code Class=0x76706e}, and {@code NAS-Port-Type=5} equals {@code NAS-Port-Type=Virtual}. Stateless.
 */
public final class ExemptionMatcher {
    private ExemptionMatcher() {}

    /** Tests a packet, given its decoded values by attribute name. */
    static boolean anyMatches(List<LoginExemption> rules, Function<String, List<String>> packet) {
        return rules.stream().anyMatch(rule -> rule.matches(packet) || matchesCanonicalValue(rule, packet));
    }

    private static boolean matchesCanonicalValue(LoginExemption rule, Function<String, List<String>> packet) {
        String wildcard = rule.value().endsWith("*") ? "*" : "";
        String written = rule.value().substring(0, rule.value().length() - wildcard.length());
        String canonical = AttributeDictionary.canonicalValue(rule.attribute(), written);
        return canonical != null
                && !canonical.equals(written)
                && (wildcard.isEmpty() || canonical.startsWith("0x")) // the start of a number or address is no value
                && new LoginExemption(rule.attribute(), canonical + wildcard).matches(packet);
    }

    /** Names the rules that no packet can match. They are no errors, because earlier releases start with them. */
    public static List<String> warnings(RadiusClients clients) {
        return clients.all().stream()
                .flatMap(client -> Stream.concat(
                        warnings(client, "no_address", client.replyRules().noAddress()),
                        warnings(client, "ignore", client.replyRules().ignored())))
                .toList();
    }

    private static Stream<String> warnings(RadiusClient client, String key, List<LoginExemption> rules) {
        return rules.stream()
                .filter(rule -> !rule.value().endsWith("*")
                        && AttributeDictionary.canonicalValue(rule.attribute(), rule.value()) == null)
                .map(
                        rule -> "The rule " + rule + " in " + client.name() + "." + key
                                + " of the RADIUS clients file can never match. Correct its value, or write a named value as its number.");
    }
}
