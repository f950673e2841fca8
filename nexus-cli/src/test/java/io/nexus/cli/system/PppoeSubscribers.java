package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Dials and hangs up the subscribers of two NASes that share the pool 100.64.0.0/27, and checks both session tables after each
 * login. Each NAS has ten sessions: three of <i>residents</i>, who stay online, and seven of <i>visitors</i>, who take turns.
 */
final class PppoeSubscribers {
    private static final List<String> POOL =
            IntStream.rangeClosed(2, 30).mapToObj(host -> "100.64.0." + host).toList();
    static final List<String> LOWER_HALF = POOL.subList(0, POOL.size() / 2);
    static final List<String> UPPER_HALF = POOL.subList(POOL.size() / 2, POOL.size());
    private static final int RESIDENTS = 6;
    private static final int VISITORS_ONLINE = 14;
    private static final int VISITORS_OFFLINE = 4;

    private final List<PppoeNas> nases;
    private final List<Subscriber> online = new ArrayList<>();
    private final List<Subscriber> offline = new ArrayList<>();
    private List<String> scarce = POOL;

    private record Subscriber(String name, PppoeNas nas) {}

    PppoeSubscribers(PppoeNas first, PppoeNas second) {
        nases = List.of(first, second);
    }

    void connectAll() throws IOException {
        connect(named("resident", RESIDENTS));
        List<Subscriber> visitors = named("visitor", VISITORS_ONLINE + VISITORS_OFFLINE);
        online.addAll(visitors.subList(0, VISITORS_ONLINE));
        offline.addAll(visitors.subList(VISITORS_ONLINE, visitors.size()));
        connect(online);
    }

    /** Lets the visitors on these addresses hang up first. Half of so small a pool could otherwise be full by chance. */
    void keepRoomIn(List<String> addresses) {
        scarce = addresses;
    }

    /** At each NAS, one visitor hangs up, and another dials. */
    void takeTurn() throws IOException {
        Map<String, String> sessions = sessions();
        Comparator<Subscriber> scarceFirst =
                Comparator.comparing(visitor -> !scarce.contains(sessions.get(visitor.name())));
        List<Subscriber> leaving =
                firstOfEachNas(online.stream().sorted(scarceFirst).toList());
        List<Subscriber> arriving = firstOfEachNas(offline);
        hangUp(leaving);
        online.removeAll(leaving);
        offline.addAll(leaving);
        connect(arriving);
        offline.removeAll(arriving);
        online.addAll(arriving);
    }

    void redialVisitors() throws IOException {
        hangUp(online);
        connect(online);
    }

    void redialResidents() throws IOException {
        hangUp(named("resident", RESIDENTS));
        connect(named("resident", RESIDENTS));
    }

    /**
     * Takes every free address for a moment. That fails if an allocator has lost an address, or takes one in use for free. The
     * first NAS gets as many newcomers as the pool's lower half has room for, and the second gets the others.
     */
    void fillPool() throws IOException {
        Map<String, String> sessions = sessions();
        List<Subscriber> newcomers = IntStream.range(0, POOL.size())
                .filter(i -> !sessions.containsValue(POOL.get(i)))
                .mapToObj(i -> new Subscriber("newcomer" + i, nases.get(i < LOWER_HALF.size() ? 0 : 1)))
                .toList();
        connect(newcomers);
        hangUp(newcomers);
    }

    /** Returns the address of each user who is online. It fails on a duplicate, an unexpected end or an unanswered request. */
    Map<String, String> sessions() throws IOException {
        Map<String, String> sessions = new TreeMap<>();
        for (PppoeNas nas : nases) {
            assertThat(nas.unansweredRequests()).isEmpty();
            sessions.putAll(nas.sessions());
        }
        // pppoe-server assigns an address outside the pool if the Access-Accept has none.
        assertThat(sessions.values())
                .as("addresses of %s", sessions)
                .doesNotHaveDuplicates()
                .isSubsetOf(POOL);
        return sessions;
    }

    /** Nobody hangs up meanwhile, so the check at the end sees every duplicate. */
    private void connect(List<Subscriber> subscribers) throws IOException {
        for (Subscriber subscriber : subscribers) {
            subscriber.nas().dialOnce(subscriber.name());
        }
        List<String> names = subscribers.stream().map(Subscriber::name).toList();
        await("every login succeeds")
                .atMost(NasLab.TIMEOUT)
                .untilAsserted(() -> assertThat(sessions().keySet()).containsAll(names));
    }

    private void hangUp(List<Subscriber> subscribers) throws IOException {
        for (PppoeNas nas : nases) {
            nas.hangUp(subscribers.stream()
                    .filter(subscriber -> subscriber.nas().equals(nas))
                    .map(Subscriber::name)
                    .toArray(String[]::new));
        }
    }

    private List<Subscriber> firstOfEachNas(List<Subscriber> subscribers) {
        return nases.stream()
                .flatMap(nas -> subscribers.stream()
                        .filter(subscriber -> subscriber.nas().equals(nas))
                        .limit(1))
                .toList();
    }

    private List<Subscriber> named(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Subscriber(prefix + i, nases.get(i % nases.size())))
                .toList();
    }
}
