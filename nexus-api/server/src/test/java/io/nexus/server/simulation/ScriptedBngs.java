package io.nexus.server.simulation;

import io.nexus.server.radius.transport.UdpCaller;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The BNGs of a {@link PacketScript}: they remember the script's sessions, and send their packets. */
final class ScriptedBngs {
    private static final Set<String> ROUTE_KEYS = Set.of("node", "via", "path", "source");
    private static final Set<String> REPORT_KEYS =
            Set.of("ip", "prefix", "class", "bundle", "links", "age", "delay", "timestamp");
    private static final Set<String> RESTART_KEYS = Set.of("bng", "nas-ip", "delay", "timestamp");
    private static final int ANSWER_MILLIS_MAX = 60_000;
    private static final int FIRST_GENERATED_MAC = 64;

    private final ScriptedCluster cluster;
    private final Map<String, String> defaults =
            new HashMap<>(Map.of("bng", "bng1", "delay", "0", "node", "n1", "source", "203.0.113.1"));
    private final Map<String, Session> sessions = new HashMap<>();
    private final Map<String, Request> requests = new HashMap<>();
    private final Map<String, CompletableFuture<String>> answers = new HashMap<>();
    private long logins;

    private static final class Session {
        final Map<String, String> keys = new HashMap<>();

        @Nullable
        Session template;

        Map<String, String> accept = Map.of();
        long beganMillis;

        String granted(String attribute) {
            return accept.isEmpty() && template != null
                    ? template.granted(attribute)
                    : accept.getOrDefault(attribute, "");
        }
    }

    /** @param login the session that gets the Access-Accept; null for an Accounting-Request */
    private record Request(
            Map<String, String> keys,
            Map<String, String> attributes,
            @Nullable Session login) {}

    ScriptedBngs(ScriptedCluster cluster, String transport) {
        this.cluster = cluster;
        defaults.put("via", transport);
    }

    void setDefaults(ScriptStep step) {
        defaults.putAll(keysOf(step));
    }

    void define(String name, ScriptStep step) {
        if (!sessions.containsKey(name)) {
            Session session = new Session();
            session.template = step.key("like").map(this::session).orElse(null);
            session.keys.put("user", name);
            session.keys.putAll(session.template == null ? defaults : session.template.keys);
            session.keys.put("id", name);
            sessions.put(name, session);
        }
        session(name).keys.putAll(keysOf(step));
    }

    String connect(ScriptStep step) {
        Map<String, String> keys = keysOf(step);
        Set<String> results = new TreeSet<>();
        for (String name : step.remainingWords()) {
            if (!sessions.containsKey(name)) {
                define(name, new ScriptStep("class=own mac=" + (FIRST_GENERATED_MAC + sessions.size())));
            }
            session(name).keys.putAll(keys);
            results.add(login(new ScriptStep(name)));
            if (!session(name).accept.isEmpty()) {
                report("Start", new ScriptStep(name));
            }
        }
        return String.join(" ", results);
    }

    @Nullable
    String login(ScriptStep step) {
        Session session = session(step.word());
        Map<String, String> keys = new HashMap<>(session.keys);
        keys.keySet().removeAll(REPORT_KEYS);
        keys.putAll(keysOf(step));
        if (session.beganMillis == 0) {
            session.beganMillis = cluster.now();
        }
        return send(keys, Map.of(UdpCaller.VECTOR, "0x" + HexFormat.of().toHexDigits(++logins)), session, step);
    }

    @Nullable
    String report(String type, ScriptStep step) {
        Session session = session(step.word());
        Map<String, String> keys = new HashMap<>(session.keys);
        keys.keySet().removeIf(key -> key.equals("static") || key.startsWith("reply:"));
        keys.putAll(keysOf(step));
        keys.putIfAbsent("ip", session.granted(Answer.IPV4));
        keys.putIfAbsent("prefix", session.granted(Answer.PREFIX));
        keys.computeIfPresent("class", (key, login) -> classOf(login, session));
        long eventMillis = cluster.now() - (keys.get("delay").isEmpty() ? 0 : ScriptStep.millis(keys.get("delay")));
        if (type.equals("Start") || session.beganMillis == 0) {
            session.beganMillis = eventMillis;
        }
        if (!type.equals("Start")) {
            keys.putIfAbsent("age", Long.toString(Math.max(0, eventMillis - session.beganMillis) / 1_000));
        }
        return send(keys, Map.of("Acct-Status-Type", type), null, step);
    }

    private String classOf(String login, Session reporting) {
        if (login.isEmpty()) {
            return "";
        }
        String value = (login.equals("own") ? reporting : session(login)).granted("Class");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("class=" + login + " needs an accepted login");
        }
        return value;
    }

    @Nullable
    String announceRestart(String type, ScriptStep step) {
        Map<String, String> keys = new HashMap<>(defaults);
        keys.keySet().removeIf(key -> !RESTART_KEYS.contains(key) && !ROUTE_KEYS.contains(key));
        keys.putAll(keysOf(step));
        return send(keys, Map.of("Acct-Status-Type", type, "Acct-Session-Id", "0"), null, step);
    }

    @Nullable
    String resend(ScriptStep step) {
        Request original = ScriptStep.named(requests, "packet", step.word());
        Map<String, String> keys = new HashMap<>(original.keys);
        keys.keySet().retainAll(ROUTE_KEYS);
        keys.putAll(step.keys(key -> isKey(key) && !key.equals("class")));
        return send(keys, original.attributes, original.login, step);
    }

    /** Lets time pass, and returns the distinct answers to the periodic reports. */
    @Nullable
    String pass(long millis, ScriptStep step) {
        long endMillis = cluster.now() + millis;
        long periodMillis = ScriptStep.millis(step.key("every").orElse("60"));
        if (millis < 0 || periodMillis <= 0) {
            throw new IllegalArgumentException("time must advance");
        }
        List<String> reporting = step.key("reporting")
                .map(names -> List.of(names.split(",", -1)))
                .orElse(List.of());
        Set<String> results = new TreeSet<>();
        for (long due = cluster.now() + periodMillis; due <= endMillis; due += periodMillis) {
            runUntil(due);
            reporting.forEach(name -> results.add(report("Interim-Update", new ScriptStep(name))));
        }
        if (!reporting.isEmpty() && results.isEmpty()) {
            throw new IllegalArgumentException("the wait ends before the first report");
        }
        runUntil(endMillis);
        return results.isEmpty() ? null : String.join(" ", results);
    }

    String answer(String packet) {
        return await(ScriptStep.named(answers, "packet", packet));
    }

    String replyAttribute(String session, String attribute) {
        return session(session).accept.getOrDefault(attribute, "none");
    }

    private @Nullable String send(
            Map<String, String> keys, Map<String, String> initial, @Nullable Session login, ScriptStep step) {
        Map<String, String> attributes = new TreeMap<>(initial);
        ScriptedAttributes.apply(keys, cluster.now(), attributes);
        Request request = new Request(keys, attributes, login);
        Optional<String> name = step.key("as");
        name.ifPresent(packet -> requests.put(packet, request));
        if (step.flag("lost")) {
            return null;
        }
        CompletableFuture<String> answer = deliver(request);
        name.ifPresent(packet -> answers.put(packet, answer));
        return step.flag("async") ? null : await(answer);
    }

    private CompletableFuture<String> deliver(Request request) {
        String node = request.keys.get("node");
        boolean usesUdp = ScriptStep.named(Map.of("udp", true, "http", false), "transport", request.keys.get("via"));
        RadiusEndpoint endpoint = cluster.endpoint(node, request.keys.getOrDefault("path", node), usesUdp);
        Packet packet =
                new Packet(null, null, request.attributes, request.keys.get("source"), Packet.Delivery.RELIABLE, true);
        long receivedMillis = cluster.now();
        return endpoint.ask(packet, receivedMillis).thenApply(answer -> {
            if (answer.refusal() != null) {
                return answer.isTransient() && endpoint.mayAcknowledge(packet, receivedMillis)
                        ? "uncommitted"
                        : answer.refusal().name();
            }
            if (request.login != null) {
                request.login.accept = answer.attributes();
            }
            Map<String, String> granted = answer.addresses();
            return granted.isEmpty()
                    ? "ok"
                    : (granted.getOrDefault(Answer.IPV4, "") + " " + granted.getOrDefault(Answer.PREFIX, "")).strip();
        });
    }

    private String await(CompletableFuture<String> answer) {
        for (int millis = 0; !answer.isDone(); millis++) {
            if (millis == ANSWER_MILLIS_MAX) {
                throw new IllegalStateException("the node does not answer");
            }
            cluster.simulated.run(1);
        }
        return answer.join();
    }

    private void runUntil(long millis) {
        cluster.simulated.run(Math.max(0, millis - cluster.now()));
    }

    private Session session(String name) {
        return ScriptStep.named(sessions, "session", name);
    }

    private static Map<String, String> keysOf(ScriptStep step) {
        return step.keys(ScriptedBngs::isKey);
    }

    private static boolean isKey(String key) {
        return ROUTE_KEYS.contains(key) || ScriptedAttributes.isKey(key);
    }
}
