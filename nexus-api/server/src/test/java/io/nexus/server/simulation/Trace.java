package io.nexus.server.simulation;

import io.nexus.statemachine.model.LeaseUsage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What happened in one run: the events, and the scenarios that occurred. */
final class Trace {
    private static final int EVENTS_SHOWN = Integer.getInteger("nexus.events", 70);

    /** @param isGlobal the event concerns every line */
    private record Entry(long atMillis, @Nullable Line line, boolean isGlobal, Supplier<String> text) {}

    private final EventLoop loop;
    private final List<Entry> entries = new ArrayList<>();
    private final Set<Enum<?>> scenarios = new HashSet<>();

    private final Map<String, LeaseUsage> stored = new TreeMap<>();

    Trace(EventLoop loop) {
        this.loop = loop;
    }

    /** @param line null if the event concerns every line */
    void log(@Nullable Line line, Supplier<String> text) {
        entries.add(new Entry(loop.now(), line, line == null, text));
    }

    /** Logs the change of a row, whose line may be unknown. */
    void logRow(@Nullable Line line, Supplier<String> text) {
        entries.add(new Entry(loop.now(), line, false, text));
    }

    /** Notes what the leader stores about the latest lease of an address. Only the description of a violation uses it. */
    void stored(String address, LeaseUsage usage) {
        stored.put(address, usage);
    }

    /** Notes a {@link Scenario} or an {@link ApiScenario}. */
    void reached(Enum<?> scenario) {
        scenarios.add(scenario);
    }

    /** Describes a violation with the latest events of its line and its address. */
    String describe(String what, @Nullable Line line, @Nullable String address, long atMillis) {
        Pattern named = Pattern.compile(
                address == null ? "(?!)" : Pattern.quote(address.replaceFirst(":/.*", ":")) + "(?!\\w)");
        List<String> events = entries.stream()
                .filter(entry -> entry.atMillis() <= atMillis + Bng.DRAIN_MILLIS)
                .filter(entry -> entry.isGlobal()
                        || (line != null && line.equals(entry.line()))
                        || named.matcher(entry.text().get()).find())
                .map(entry -> time(entry.atMillis()) + " " + (entry.line() == null ? "" : entry.line() + " ")
                        + entry.text().get())
                .toList();
        List<String> latest = events.subList(Math.max(0, events.size() - EVENTS_SHOWN), events.size());
        return what + " at " + time(atMillis).strip() + " s\n" + String.join("\n", latest) + sessionsOf(address);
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

    Set<Enum<?>> scenarios() {
        return scenarios;
    }

    void received(Packet packet, String route) {
        log(packet.line(), () -> "-> " + packet.attributes() + route);
    }

    void answered(Packet packet, Answer answer) {
        if (answer.refusal() != null) {
            log(packet.line(), () -> "<- " + packet.type() + " refused: " + answer.refusal());
        } else if (packet.isAccessRequest()) {
            log(packet.line(), () -> "<- Access-Accept " + answer.attributes());
        }
    }
}
