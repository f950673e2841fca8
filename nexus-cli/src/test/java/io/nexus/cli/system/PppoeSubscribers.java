package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Dials and hangs up the subscribers of two NASes that share the pool 100.64.0.0/27, and checks both session tables after each
 * login. Each NAS has ten sessions: three of <i>residents</i>, who stay online, and seven of <i>visitors</i>, who take turns.
 */
final class PppoeSubscribers {
    private static final List<String> POOL = IntStream.rangeClosed(2, 30).mapToObj(host -> "100.64.0." + host).toList();
    private static final int RESIDENTS = 6;
    private static final int VISITORS_ONLINE = 14;
    private static final int VISITORS_OFFLINE = 4;

    private final List<PppoeNas> nases;
    private final Deque<Subscriber> online = new ArrayDeque<>();
    private final Deque<Subscriber> offline = new ArrayDeque<>();

    private record Subscriber(String name, PppoeNas nas) {
        void hangUp() throws IOException {
            nas.hangUp(name);
        }
    }

    PppoeSubscribers(PppoeNas first, PppoeNas second) {
        nases = List.of(first, second);
    }

    void connectAll() throws IOException {
        for (Subscriber resident : named("resident", RESIDENTS)) {
            connect(resident);
        }
        offline.addAll(named("visitor", VISITORS_ONLINE + VISITORS_OFFLINE));
        while (online.size() < VISITORS_ONLINE) {
            connectVisitor();
        }
    }

    /** At each NAS, the visitor with the oldest session hangs up, and another dials. */
    void takeTurn() throws IOException {
        replaceVisitors(nases.size());
    }

    void replaceAllVisitors() throws IOException {
        replaceVisitors(VISITORS_ONLINE);
    }

    void redialResidents() throws IOException {
        for (Subscriber resident : named("resident", RESIDENTS)) {
            resident.hangUp();
            connect(resident);
        }
    }

    /** Takes every free address for a moment. That fails if the allocator has lost an address, or takes one in use for free. */
    void fillPool() throws IOException {
        List<Subscriber> newcomers = named("newcomer", POOL.size() - RESIDENTS - VISITORS_ONLINE);
        for (Subscriber newcomer : newcomers) {
            connect(newcomer);
        }
        for (Subscriber newcomer : newcomers) {
            newcomer.hangUp();
        }
    }

    /** Returns the address of each user who is online. It fails if two have one address, or if a session has ended by itself. */
    Map<String, String> sessions() throws IOException {
        Map<String, String> sessions = new TreeMap<>();
        for (PppoeNas nas : nases) {
            sessions.putAll(nas.sessions());
        }
        // pppoe-server assigns an address outside the pool if the Access-Accept has none.
        assertThat(sessions.values()).as("addresses of %s", sessions).doesNotHaveDuplicates().isSubsetOf(POOL);
        return sessions;
    }

    private void replaceVisitors(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Subscriber visitor = online.remove();
            visitor.hangUp();
            offline.add(visitor);
            connectVisitor();
        }
    }

    private void connectVisitor() throws IOException {
        Subscriber visitor = offline.remove();
        connect(visitor);
        online.add(visitor);
    }

    private void connect(Subscriber subscriber) throws IOException {
        subscriber.nas().connectAtFirstAttempt(subscriber.name());
        assertThat(sessions()).containsKey(subscriber.name());
    }

    private List<Subscriber> named(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> new Subscriber(prefix + i, nases.get(i % nases.size()))).toList();
    }
}
