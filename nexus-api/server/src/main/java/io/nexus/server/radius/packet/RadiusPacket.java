package io.nexus.server.radius.packet;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.events.RefusedRequest;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SentNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An Access-Request or Accounting-Request from a BNG, as the RADIUS server forwards it.
 *
 * @param attributes the undecoded values by their names in the FreeRADIUS dictionaries; see {@link #values}
 * @param subscriber the subscriber id; if empty, it is taken from User-Name
 * @param bngId the id of the sending BNG; if empty, it is taken from NAS-Identifier or the NAS address
 * @param receivedSeconds the Unix time at which the RADIUS server received the packet, by its own clock; 0 if unknown
 */
public record RadiusPacket(
        Map<String, List<String>> attributes, String subscriber, String bngId, long receivedSeconds) {
    /**
     * The pseudo-attribute that names a report's <em>path</em>, its way into the cluster: {@code node n1} for the proxy,
     * {@code node n1 from 10.0.0.5} for shadow mode, and {@code server 10.0.0.7} for rlm_rest. Only the transport sets it.
     */
    public static final String PATH = "Nexus-Path";

    /** The pseudo-attribute that is {@code proxy} or {@code shadow} in a report over UDP. Only the transport sets it. */
    public static final String MODE = "Nexus-Mode";

    private static final List<String> BNG_ID_ATTRIBUTES =
            List.of("NAS-Identifier", "NAS-IP-Address", "NAS-IPv6-Address");
    private static final Set<String> UPDATE_TYPES = Set.of("Interim-Update", "Alive", "3");
    private static final Set<String> ETHERNET = Set.of("Ethernet", "15");
    private static final int DIGITS_MAX = 18;
    private static final long GIGAWORD = 1L << 32;
    /** A RADIUS server abandons a request sooner, so a packet that seems older indicates a wrong clock. */
    private static final long IN_FLIGHT_SECONDS_MAX = 120;

    private static final long MILLIS_PER_SECOND = 1_000;

    public RadiusPacket {
        // Map.copyOf is slow to miss, and most lookups miss.
        attributes = Collections.unmodifiableMap(new HashMap<>(attributes));
        subscriber = subscriber.isEmpty() ? AttributeText.decode(first(attributes, "User-Name")) : subscriber;
        bngId = bngId.isEmpty() ? bngLabel(attributes) : bngId;
    }

    /** Returns this packet, or fails with INVALID_FIELD if it names no subscriber. */
    public RadiusPacket requireSubscriber() {
        if (subscriber.isEmpty()) {
            throw Problem.field("User-Name", "is missing").exception();
        }
        return this;
    }

    /** Describes this login as refused; see {@link RefusedRequest} for the parameters. */
    public RefusedRequest refused(String poolId, String reason, String message, @Nullable Scope caller) {
        return new RefusedRequest(
                subscriber,
                List.of(text("User-Name"), mac(), circuit()),
                List.of(bngId, nasName(), nasIpv4(), nasIpv6(), source()),
                poolId,
                realm(),
                reason,
                message,
                caller);
    }

    /** Returns the part of the user name after the last {@code @}, in lower case; empty if there is none. */
    public String realm() {
        return Ids.realm(text("User-Name"));
    }

    /** Returns the first value of an attribute, decoded; empty if it is absent. */
    public String text(String name) {
        return AttributeText.decode(first(attributes, name));
    }

    /** The non-empty values of an attribute. Text is decoded; octet attributes stay in {@code 0x} hex. */
    public List<String> values(String name) {
        List<String> sent = attributes.get(name);
        if (sent == null) {
            return List.of();
        }
        List<String> values = new ArrayList<>(sent.size());
        for (String undecoded : sent) {
            String value = AttributeText.decode(undecoded);
            if (!value.isEmpty()) {
                values.add(value);
            }
        }
        return values;
    }

    /** An opaque identifier: text if it is printable, otherwise {@code 0x} hex; empty if it is absent. */
    String identifier(String name) {
        return AttributeText.identifier(first(attributes, name));
    }

    public SentNames sentNames() {
        return new SentNames(asSent("Acct-Session-Id"), asSent("User-Name"));
    }

    /** An HTTP client may send decoded text, or a value that fits no attribute. */
    private String asSent(String name) {
        String value = first(attributes, name);
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) > 0xff) {
                value = SentNames.octets(value);
                break;
            }
        }
        return value.length() > SentNames.OCTETS_MAX ? "" : value;
    }

    /** The value of the Cisco-AVPair {@code key=value}, read like an {@link #identifier}. */
    public String ciscoPair(String key) {
        for (String pair : attributes.getOrDefault("Cisco-AVPair", List.of())) {
            if (pair.startsWith(key) && pair.startsWith("=", key.length())) {
                return AttributeText.identifier(pair.substring(key.length() + 1));
            }
        }
        return "";
    }

    /** Returns a numeric attribute; 0 if it is absent or not a number. */
    public long integer(String name) {
        String text = text(name);
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9 || i == DIGITS_MAX) {
                return 0;
            }
            number = 10 * number + digit;
        }
        return number;
    }

    /**
     * Returns the start of the second in which the RADIUS server received the packet; the server may have tried other
     * nodes since. Returns {@code nowMillis} if that time is unknown or implausible.
     */
    public long receivedMillis(long nowMillis) {
        long secondsAgo = nowMillis / MILLIS_PER_SECOND - receivedSeconds;
        return secondsAgo < 0 || secondsAgo > IN_FLIGHT_SECONDS_MAX ? nowMillis : receivedSeconds * MILLIS_PER_SECOND;
    }

    /** Returns what the packet says about the time of its event. */
    public ReportTiming timing(long nowMillis) {
        long inServerMillis = Math.max(0, nowMillis - receivedMillis(nowMillis) - MILLIS_PER_SECOND);
        long delayMillis = Math.min(integer("Acct-Delay-Time"), GIGAWORD) * MILLIS_PER_SECOND;
        long eventSeconds = eventSeconds();
        long eventMillis = eventSeconds < GIGAWORD ? eventSeconds * MILLIS_PER_SECOND : 0;
        return new ReportTiming(inServerMillis + delayMillis, eventMillis, isInterimUpdate());
    }

    /** Returns whether an AAA server has copied this report to a node in shadow mode. */
    public boolean isCopy() {
        return text(MODE).equals("shadow");
    }

    public boolean isInterimUpdate() {
        return UPDATE_TYPES.contains(text("Acct-Status-Type"));
    }

    /** Returns a 64-bit octet counter, whose upper half RADIUS sends in a separate Gigawords attribute. */
    public long octets(String direction) {
        return integer("Acct-" + direction + "-Gigawords") * GIGAWORD + integer("Acct-" + direction + "-Octets");
    }

    /** The line for display, as the access node or else the BNG names it. It fits an {@link Attachment}. */
    public String circuit() {
        return LineAttributes.circuit(this);
    }

    /** The device's MAC in lower case with colons; empty if unknown. */
    public String mac() {
        return LineAttributes.mac(this);
    }

    /** Whether this is a <em>DHCP login</em>: it has a MAC address and an Ethernet port, but no Framed-Protocol. */
    public boolean isDhcpLogin() {
        return text("Framed-Protocol").isEmpty() && ETHERNET.contains(text("NAS-Port-Type")) && !mac().isEmpty();
    }

    /** Calling-Station-Id where it labels a line; empty where it is only a MAC, an IP address or a placeholder. */
    public String callerId() {
        return LineAttributes.callerId(this);
    }

    /** The access node's circuit id, of any length; empty if unknown. */
    public String agentCircuitId() {
        return LineAttributes.agentCircuitId(this);
    }

    /** The access node's remote id, of any length; empty if unknown. */
    public String agentRemoteId() {
        return LineAttributes.agentRemoteId(this);
    }

    /** NAS-Port-Id without the parts that change when a device redials; empty if unknown. Many lines may share one port. */
    public String portId() {
        return LineAttributes.portId(this);
    }

    /** NAS-Identifier, of any length; empty if unknown. */
    public String nasName() {
        return identifier("NAS-Identifier");
    }

    /** NAS-IP-Address in canonical text; empty if unknown. */
    public String nasIpv4() {
        return address("NAS-IP-Address");
    }

    /** NAS-IPv6-Address in canonical text; empty if unknown. */
    public String nasIpv6() {
        return address("NAS-IPv6-Address");
    }

    /** The IPv4 or IPv6 address from which the RADIUS server received the packet, in canonical text; empty if unknown. */
    public String source() {
        return address("Packet-Src-IP-Address");
    }

    /** The id of the session or bundle that this session belongs to; empty if there is none, or if it is the session's own. */
    public String parentSessionId() {
        return AccountingAttributes.parentSessionId(this);
    }

    /** Whether the packet itself proves that it reports a service under a parent session. */
    public boolean isServiceSession() {
        return AccountingAttributes.isServiceSession(this);
    }

    /** Event-Timestamp in Unix seconds; 0 if it is absent or unreadable. */
    public long eventSeconds() {
        return AccountingAttributes.eventSeconds(this);
    }

    /** False if this Accounting-On or Accounting-Off shows that it concerns only a part of the BNG. */
    public boolean isWholeBngRestart() {
        return AccountingAttributes.isWholeBngRestart(this);
    }

    /** Returns the addresses and prefixes that the BNG reports for the subscriber. */
    public List<Prefix> addresses() {
        List<Prefix> all = new ArrayList<>();
        for (RadiusAttribute attribute : RadiusAttribute.values()) {
            for (String text : AttributeForms.ofAddress(attribute).valuesIn(this::values)) {
                Parsed<Prefix> parsed = AddressText.parseAddressOrPrefix(text);
                if (parsed.isOk()) {
                    all.add(parsed.get());
                }
            }
        }
        return all;
    }

    private static String first(Map<String, List<String>> attributes, String name) {
        List<String> values = attributes.getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.get(0);
    }

    private String address(String name) {
        String text = text(name);
        if (text.isEmpty()) {
            return "";
        }
        Parsed<Prefix> parsed = AddressText.parseAddress(text);
        boolean isKnown =
                parsed.isOk() && (parsed.get().hi() != 0 || parsed.get().lo() != 0);
        return isKnown ? parsed.get().address() : "";
    }

    /** The first name or address of the BNG that is printable and fits an {@link Attachment}. */
    private static String bngLabel(Map<String, List<String>> attributes) {
        for (String name : BNG_ID_ATTRIBUTES) {
            String text = AttributeText.identifier(first(attributes, name));
            if (!text.isEmpty()
                    && !AttributeText.isHex(text)
                    && Ids.attachmentProblem(text, Attachment.GATEWAY_BYTES_MAX) == null) {
                return text;
            }
        }
        return "";
    }
}
