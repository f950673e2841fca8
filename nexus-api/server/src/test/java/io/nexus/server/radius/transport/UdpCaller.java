package io.nexus.server.radius.transport;

import io.nexus.cluster.error.Problems;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClientEntries;
import io.nexus.server.config.Reauthenticates;
import io.nexus.server.config.ReplyRules;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes a request that a test has written for rlm_rest through the codec and {@link ClusterDecisions}, without a socket.
 * The attributes that begin with {@code reply:} form the AAA server's Access-Accept.
 */
public record UdpCaller(ClusterDecisions decisions) {
    public static final String VECTOR = "Packet-Authentication-Vector";

    private static final String SOURCE = "Packet-Src-IP-Address";
    private static final String REPLY = "reply:";
    private static final String UNKNOWN_ADDRESS = "0.0.0.0";
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("MMM ppd yyyy HH:mm:ss 'UTC'", Locale.ENGLISH);

    /**
     * What the BNG learns.
     *
     * @param attributes those of an Access-Accept
     * @param refusal null if Nexus has accepted the request
     * @param isDropped the node sends no response
     */
    public record Result(
            Map<String, List<String>> attributes, @Nullable Reason refusal, boolean isDropped) {

        Result(Map<String, List<String>> attributes, @Nullable Reason refusal) {
            this(attributes, refusal, false);
        }
    }

    public static RadiusClient client(List<String> pools, String space, String subscriberId, String credential) {
        return RadiusClientEntries.of(
                "bngs",
                List.of(),
                new SharedSecret(new byte[] {1}),
                RadiusClient.Mode.PROXY,
                List.of(),
                pools,
                space,
                subscriberId,
                credential,
                false,
                false,
                0);
    }

    /** Returns an entry that has only this setting. */
    public static RadiusClient client(Reauthenticates reauthenticates) {
        return new RadiusClient(
                "bngs",
                List.of(),
                new SharedSecret(new byte[] {1}),
                RadiusClient.Mode.PROXY,
                List.of(),
                List.of(),
                "",
                "",
                "",
                false,
                false,
                0,
                InterimInterval.AUTO,
                false,
                new ReplyRules(NetmaskMeaning.AUTO, List.of(), List.of(), false, reauthenticates),
                RadiusClient.SecretOverrides.NONE,
                RadiusClient.Forwarding.DEFAULT);
    }

    /** Sends a report if the attributes have an Acct-Status-Type, and otherwise a login. */
    public CompletableFuture<Result> send(
            RadiusClient client, Map<String, List<String>> attributes, long receivedSeconds) {
        Map<String, List<String>> sent = new HashMap<>(attributes);
        sent.putIfAbsent("NAS-IP-Address", List.of(UNKNOWN_ADDRESS)); // otherwise the source would stand in for it
        ClientPacket request = request(client, sent, receivedSeconds);
        CompletableFuture<Result> result = request.isAccounting()
                ? decisions
                        .account(request)
                        .thenApply(refusal -> new Result(
                                Map.of(),
                                refusal.map(problem -> problem.reason()).orElse(null)))
                : decisions.login(request, accept(attributes)).thenApply(UdpCaller::result);
        return result.exceptionally(
                thrown -> new Result(Map.of(), Problems.of(thrown).reason(), true));
    }

    private static Result result(RadiusMessage response) {
        Map<String, List<String>> attributes =
                AttributeDictionary.decode(transmitted(response).attributes());
        return response.code() == RadiusMessage.ACCESS_ACCEPT
                ? new Result(attributes, null)
                : new Result(
                        Map.of(),
                        Reason.valueOf(attributes.get("Reply-Message").get(0).replaceFirst(".* ", "")));
    }

    /** Returns the Request Authenticator for a value of Packet-Authentication-Vector that may be too short. */
    public static byte[] authenticator(String vector) {
        return Arrays.copyOf(HexFormat.of().parseHex(vector, 2, vector.length()), RadiusMessage.AUTHENTICATOR_BYTES);
    }

    static ClientPacket request(RadiusClient client, Map<String, List<String>> attributes, long receivedSeconds) {
        RadiusMessage message = new RadiusMessage(
                attributes.containsKey("Acct-Status-Type")
                        ? RadiusMessage.ACCOUNTING_REQUEST
                        : RadiusMessage.ACCESS_REQUEST,
                0,
                authenticator(attributes.getOrDefault(VECTOR, List.of("0x")).get(0)),
                encode(attributes, ""));
        try {
            InetAddress source = InetAddress.getAllByName(
                    attributes.getOrDefault(SOURCE, List.of(UNKNOWN_ADDRESS)).get(0))[0];
            return new ClientPacket(client, new InetSocketAddress(source, 1), transmitted(message), receivedSeconds);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RadiusMessage accept(Map<String, List<String>> attributes) {
        return transmitted(new RadiusMessage(RadiusMessage.ACCESS_ACCEPT, 0, encode(attributes, REPLY)));
    }

    private static List<Attribute> encode(Map<String, List<String>> attributes, String prefix) {
        List<Attribute> encoded = new ArrayList<>();
        attributes.forEach((key, values) -> {
            if (key.startsWith(REPLY) == prefix.equals(REPLY) && !key.equals(SOURCE) && !key.equals(VECTOR)) {
                String name = key.substring(prefix.length()).replace("Alc-Sub-Serv-Activate", "Attr-26.6527.151");
                values.forEach(value -> encoded.add(AttributeDictionary.encode(
                        name,
                        value.endsWith(" UTC")
                                ? Long.toString(LocalDateTime.parse(value, DATE).toEpochSecond(ZoneOffset.UTC))
                                : value)));
            }
        });
        return encoded;
    }

    private static RadiusMessage transmitted(RadiusMessage message) {
        byte[] datagram = message.encode();
        try {
            return RadiusMessage.parse(datagram, datagram.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
