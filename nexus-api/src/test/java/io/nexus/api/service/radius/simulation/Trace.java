package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What happened in one run: the events, the scenarios that occurred, and the violations. */
final class Trace {
    private static final int EVENTS_SHOWN = 70;

    /** @param line null: the event concerns every line */
    private record Entry(long atMillis, @Nullable AccessLine line, Supplier<String> text) {}

    private final EventLoop loop;
    private final List<Entry> entries = new ArrayList<>();
    private final Set<Scenario> scenarios = EnumSet.noneOf(Scenario.class);
    private final Map<Violation.Kind, Violation> firstOfKind = new LinkedHashMap<>();

    private final Map<String, LeaseUsage> stored = new TreeMap<>();

    Trace(EventLoop loop) {
        this.loop = loop;
    }

    void log(@Nullable AccessLine line, Supplier<String> text) {
        entries.add(new Entry(loop.now(), line, text));
    }

    /** Notes what the leader stores about the latest lease of an address. Only the description of a violation uses it. */
    void stored(String address, LeaseUsage usage) {
        stored.put(address, usage);
    }

    void reached(Scenario scenario) {
        scenarios.add(scenario);
    }

    /** Records the first violation of each kind, with the latest events of the line and of the address. */
    void violated(Violation.Kind kind, @Nullable AccessLine line, @Nullable String address, String what) {
        violated(kind, line, address, what, loop.now());
    }

    /** Records a violation that concerns an earlier time. */
    void violated(
            Violation.Kind kind, @Nullable AccessLine line, @Nullable String address, String what, long atMillis) {
        firstOfKind.computeIfAbsent(kind, first -> {
            Pattern named = Pattern.compile(address == null ? "(?!)" : Pattern.quote(address) + "\\b");
            List<String> events = entries.stream()
                    .filter(entry -> entry.atMillis() <= atMillis + Bng.DRAIN_MILLIS)
                    .filter(entry -> entry.line() == null
                            || entry.line().equals(line)
                            || named.matcher(entry.text().get()).find())
                    .map(entry -> time(entry.atMillis()) + " " + (entry.line() == null ? "" : entry.line() + " ")
                            + entry.text().get())
                    .toList();
            List<String> latest = events.subList(Math.max(0, events.size() - EVENTS_SHOWN), events.size());
            return new Violation(
                    kind,
                    kind + " at " + time(atMillis) + ": " + what + "\n" + String.join("\n", latest)
                            + sessionsOf(address));
        });
    }

    private String sessionsOf(@Nullable String address) {
        return stored.getOrDefault(address == null ? "" : address, LeaseUsage.NONE).sessions().stream()
                .map(session -> "\nstored: " + session.state() + " " + session.id() + " at " + session.bng() + ", seen "
                        + time(session.seenAtMillis()) + ", deadline " + time(session.expiresAtMillis()))
                .collect(Collectors.joining());
    }

    private static String time(long millis) {
        return String.format(Locale.ROOT, "%8.3f", (millis - EventLoop.START_MILLIS) / 1_000.0);
    }

    Set<Scenario> scenarios() {
        return scenarios;
    }

    /** In the order in which they occurred. */
    List<Violation> violations() {
        return List.copyOf(firstOfKind.values());
    }

    void received(Packet packet, String route) {
        log(packet.line(), () -> "-> " + packet.attributes() + route);
    }

    /** Logs a node's answer. No packet of a run is invalid, so such a refusal is a violation. */
    void answered(Packet packet, Answer answer) {
        String type = packet.attributes().getOrDefault("Acct-Status-Type", "Access-Request");
        if (answer.refusal() != null) {
            log(packet.line(), () -> "<- " + type + " refused: " + answer.refusal());
        } else if (packet.isAccessRequest()) {
            log(packet.line(), () -> "<- Access-Accept " + answer.attributes());
        }
        if (answer.refusal() == Reason.INVARIANT_BROKEN || answer.refusal() == Reason.INVALID_FIELD) {
            violated(Violation.Kind.UNEXPECTED_ANSWER, packet.line(), null, type + " failed");
        }
    }
}
