package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The packets that a BNG sends for one session on one access line. Immutable: a change yields a copy. */
record RadiusLine(Radclient client, Map<String, String> attributes) {
    static final String USER = "User-Name";
    static final String SESSION = "Acct-Session-Id";
    static final String CLASS = "Class";
    static final String ADDRESS = "Framed-IP-Address";
    static final String PREFIX = "Delegated-IPv6-Prefix";
    static final String NAS_NAME = "NAS-Identifier";
    static final String NAS_ADDRESS = "NAS-IP-Address";
    static final String CALLER = "Calling-Station-Id";
    static final String PORT_ID = "NAS-Port-Id";
    /** {@link RadiusServer} takes the Pool-Name from this attribute. */
    static final String POOLS = "Called-Station-Id";

    /** The attributes of an Access-Accept that reports repeat. */
    private static final List<String> ECHOED = List.of(ADDRESS, PREFIX, "Framed-IPv6-Prefix", CLASS);

    RadiusLine with(String name, String value) {
        Map<String, String> changed = new LinkedHashMap<>(attributes);
        changed.put(name, value);
        return new RadiusLine(client, changed);
    }

    RadiusLine without(String... names) {
        Map<String, String> changed = new LinkedHashMap<>(attributes);
        changed.keySet().removeAll(List.of(names));
        return new RadiusLine(client, changed);
    }

    /** The same session, reported to another RADIUS server. */
    RadiusLine via(RadiusServer other) {
        return via(other.client());
    }

    RadiusLine via(Radclient other) {
        return new RadiusLine(other, attributes);
    }

    String get(String name) {
        assertThat(attributes).containsKey(name);
        return attributes.getOrDefault(name, "");
    }

    String address() {
        return get(ADDRESS);
    }

    /** The same device on the same line, before its next login. */
    RadiusLine redial() {
        return without(ECHOED.toArray(String[]::new))
                .with(SESSION, get(SESSION) + "r")
                .with("NAS-Port", get("NAS-Port") + "000");
    }

    RadiusAnswer request() {
        return client.access(attributes);
    }

    /** Requires an Access-Accept, and returns the line with the addresses and the Class that it carried. */
    RadiusLine login() {
        RadiusAnswer answer = request();
        assertThat(answer.code()).as("login of %s", attributes).isEqualTo("Access-Accept");
        RadiusLine accepted = this;
        for (String name : ECHOED) {
            String value = answer.attributes().get(name);
            accepted = value == null ? accepted : accepted.with(name, value);
        }
        return accepted;
    }

    /** Logs in, and drops the Class if this BNG does not echo it. */
    RadiusLine login(boolean echoesClass) {
        return echoesClass ? login() : login().without(CLASS);
    }

    RadiusLine up() {
        return login().start();
    }

    RadiusLine up(boolean echoesClass) {
        return login(echoesClass).start();
    }

    RadiusLine start() {
        return report("Start");
    }

    RadiusLine interim() {
        return report("Interim-Update");
    }

    RadiusLine stop() {
        return report("Stop");
    }

    /** Reports a restart of this line's BNG, which identifies itself by the named attributes. */
    void accountingOn(String... names) {
        Map<String, String> bng = new LinkedHashMap<>(attributes);
        bng.keySet().retainAll(List.of(names));
        new RadiusLine(client, bng).with("Acct-Delay-Time", "0").report("Accounting-On");
    }

    private RadiusLine report(String type) {
        assertThat(client.accounting(type, attributes).code()).isEqualTo("Accounting-Response");
        return this;
    }
}
