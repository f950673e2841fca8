package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.radius.packet.RadiusPacket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One access line as a BNG and FreeRADIUS report it. Attributes are given as names and values in turn; "" removes one. */
public final class RadiusLine {
    private static final List<String> ADDRESSES =
            List.of("Framed-IP-Address", "Framed-IPv6-Prefix", "Delegated-IPv6-Prefix");

    private final HttpFixture http;
    private final Map<String, String> attributes = new LinkedHashMap<>();
    private final Map<String, String> given = new LinkedHashMap<>();
    private String query = "pool_id=v4";
    private String classValue = "";

    /** Each number gives another device, port and session id, all at the first BNG. */
    public RadiusLine(HttpFixture http, String user, int number) {
        this.http = http;
        with("User-Name", user, "NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");
        with("Calling-Station-Id", String.format(Locale.ROOT, "02-AA-00-00-%02X-%02X", number >> 8, number & 0xff));
        with("NAS-Port", "" + number, "NAS-Port-Id", "eth 1/1/" + number, "Acct-Session-Id", "S" + number);
    }

    public RadiusLine with(String... more) {
        put(attributes, more);
        return this;
    }

    public RadiusLine query(String parameters) {
        query = parameters;
        return this;
    }

    public Answer access(String... more) {
        Answer answer = http.radiusTransport.apply("/api/v1/radius/access?" + query, json(attributes, more));
        if (answer.status() == 200) {
            given.clear();
            ADDRESSES.forEach(name -> put(given, name, reply(answer, name)));
            classValue = reply(answer, "Class");
        }
        return answer;
    }

    public RadiusLine login(String... more) {
        Answer answer = access(more);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return this;
    }

    public RadiusLine up() {
        return login().report("Start");
    }

    /** Repeats the addresses that were given, but not the Class. */
    public Answer accounting(String type, String... more) {
        Map<String, String> all = new LinkedHashMap<>(attributes);
        all.putAll(given);
        all.put("Acct-Status-Type", type);
        return http.radiusTransport.apply("/api/v1/radius/accounting", json(all, more));
    }

    public RadiusLine report(String type, String... more) {
        Answer answer = accounting(type, more);
        assertThat(answer.status()).as(answer.body()).isEqualTo(204);
        return this;
    }

    /** Sends a Stop with the Class, which proves the end. */
    public RadiusLine stop() {
        return report("Stop", "Class", classValue);
    }

    /** Notes an address that the line got without {@link #login}. */
    void give(String attribute, String address) {
        given.put(attribute, address);
    }

    /** Returns the attributes of the line and its addresses as a node parses them. */
    RadiusPacket packet() {
        Map<String, List<String>> all = new LinkedHashMap<>();
        attributes.forEach((name, value) -> all.put(name, List.of(value)));
        given.forEach((name, value) -> all.put(name, List.of(value)));
        return new RadiusPacket(all, "", "", 0);
    }

    public String ip() {
        return given.getOrDefault("Framed-IP-Address", "");
    }

    public String prefix() {
        return given.getOrDefault("Delegated-IPv6-Prefix", "");
    }

    public String classValue() {
        return classValue;
    }

    /** Whether each address that the line was given is leased. */
    public List<Boolean> leased() {
        return given.values().stream()
                .map(address -> holder(http, address))
                .map(holder -> !holder.isEmpty())
                .toList();
    }

    /** Empty if the address is not leased. */
    public static String holder(HttpFixture http, String address) {
        Answer found = http.get("/api/v1/allocations/by-ip/" + address.replaceFirst("/.*", ""));
        return found.status() == 404 ? "" : found.text("subscriber_id");
    }

    public static Answer restart(HttpFixture http, String... attributes) {
        return http.radiusTransport.apply(
                "/api/v1/radius/accounting", json(Map.of("Acct-Status-Type", "Accounting-On"), attributes));
    }

    public static String reply(Answer answer, String attribute) {
        JsonNode values = answer.json().path("reply:" + attribute).path("value");
        return values.path(values.size() - 1).asText();
    }

    private static void put(Map<String, String> to, String... pairs) {
        for (int i = 0; i < pairs.length; i += 2) {
            to.put(pairs[i], pairs[i + 1]);
        }
        to.values().removeIf(String::isEmpty);
    }

    private static String json(Map<String, String> base, String... more) {
        Map<String, String> all = new LinkedHashMap<>(base);
        put(all, more);
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        all.forEach(json::put);
        return json.toString();
    }
}
