package io.nexus.cli.demo;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** A PPPoE session of the sample ISP, which talks to Nexus as FreeRADIUS does. Not thread-safe. */
final class DemoSession {
    private static final String ADDRESS = "Framed-IP-Address";
    private static final String REPLY = "reply:";

    private final DemoHttp http;
    private final Map<String, String> attributes = new HashMap<>();

    /** @param line a number below 256 that determines the MAC address, the circuit id and the session id */
    DemoSession(DemoHttp http, String user, String bng, String nasAddress, int line) {
        this.http = http;
        attributes.put("User-Name", user);
        attributes.put("NAS-Identifier", bng);
        attributes.put("NAS-IP-Address", nasAddress);
        attributes.put("Calling-Station-Id", mac(line));
        attributes.put("ADSL-Agent-Circuit-Id", circuit(line));
        attributes.put("Acct-Session-Id", String.format(Locale.ROOT, "%08X", 0x5100 + line));
    }

    static String mac(int line) {
        return String.format(Locale.ROOT, "00:00:5e:00:53:%02x", line);
    }

    static String circuit(int line) {
        return "olt-" + (1 + line / 64) + "/" + (1 + line / 16 % 4) + "/" + (1 + line % 16);
    }

    String address() {
        return attributes.getOrDefault(ADDRESS, "");
    }

    /** Sets the address that the AAA server assigns at the login. */
    DemoSession withStaticAddress(String address) {
        attributes.put(REPLY + ADDRESS, address);
        return this;
    }

    /** Sets the address that the BNG reports for a session without a login. */
    DemoSession withAddress(String address) {
        attributes.put(ADDRESS, address);
        return this;
    }

    /**
     * Logs in and reports the Start.
     *
     * @param pool "" selects the pools of the user's realm
     */
    DemoSession connect(String pool) {
        http.send("POST", "radius/access?pool_id=" + pool, attributes)
                .properties()
                .forEach(reply -> {
                    String name = reply.getKey().substring(REPLY.length());
                    if (name.equals(ADDRESS) || name.equals("Delegated-IPv6-Prefix") || name.equals("Class")) {
                        attributes.put(name, reply.getValue().at("/value/0").asText());
                    }
                });
        return report("Start");
    }

    void failToConnect(String pool, int status) {
        http.postRefused(status, "radius/access?pool_id=" + pool, attributes);
    }

    DemoSession report(String statusType) {
        http.send("POST", "radius/accounting", accounting(statusType));
        return this;
    }

    /** Reports an address that another session has. */
    void reportConflict(String statusType) {
        http.postRefused(409, "radius/accounting", accounting(statusType));
    }

    private Map<String, String> accounting(String statusType) {
        Map<String, String> packet = new HashMap<>(attributes);
        packet.put("Acct-Status-Type", statusType);
        return packet;
    }
}
