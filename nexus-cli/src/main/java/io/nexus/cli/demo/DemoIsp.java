package io.nexus.cli.demo;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** Creates a small ISP, so that each view of the status page has something to show. On request, it has the usual faults. */
public final class DemoIsp {
    private static final String ISP = "acme";
    private static final String REALM = "acme.example";
    private static final String GROUP = "leeds";
    private static final String HOTSPOT_ADDRESS = "203.0.113.7";
    private static final String SHOP_ADDRESS = "203.0.113.130";
    private static final int DAY_SECONDS = 86_400;
    private static final int HOMES = 100;
    private static final int DISCONNECTED_HOMES = 6;
    private static final int THREADS = 16;

    /** Lines of other users follow those of the homes. */
    private int nextLine = HOMES;

    private final DemoHttp http;
    private final boolean hasFaults;
    private int guests;
    private Instant lastHandover = Instant.EPOCH;
    private Instant reportedTime = Instant.EPOCH;

    /**
     * @param httpAddress the host and port of a node
     * @param hasFaults whether the ISP has a duplicate address, refused logins and a BNG that falls silent
     */
    public DemoIsp(String httpAddress, boolean hasFaults) {
        this.http = new DemoHttp(httpAddress);
        this.hasFaults = hasFaults;
    }

    boolean hasFaults() {
        return hasFaults;
    }

    /** Gives the hotspot's address to the next guest. The tour calls this between its steps, so each period lasts seconds. */
    void admitNextGuest() {
        if (guests == 0) {
            createPool("hotspot", "203.0.113.0/27", Map.of("hold_seconds", 0));
        } else {
            http.send("DELETE", "allocations/guest-" + guests + "?pool_id=hotspot&gateway_id=wlan-1", Map.of());
        }
        Instant now = Instant.now();
        reportedTime = Instant.ofEpochMilli((lastHandover.toEpochMilli() + now.toEpochMilli()) / 2);
        guests++;
        int line = nextLine++;
        http.send(
                "POST",
                "allocations",
                Map.of(
                        "subscriber_id",
                        "guest-" + guests,
                        "pool_id",
                        "hotspot",
                        "ip",
                        HOTSPOT_ADDRESS,
                        "mac",
                        DemoSession.mac(line),
                        "gateway_id",
                        "wlan-1",
                        "circuit_id",
                        "ap-" + guests));
        lastHandover = Instant.now();
    }

    /** Creates the ISP, and returns lines that describe it. */
    List<String> create() {
        createCatalogue();
        // Logins find their realm in the local replica, which this linearizable read brings up to date.
        http.send("GET", "isps?owner=true", Map.of());
        List<DemoSession> homes = connectHomes();
        // These sessions came last, so their holds lie in the second pool and the first stays full.
        homes.subList(HOMES - DISCONNECTED_HOMES, HOMES).forEach(home -> home.report("Stop"));
        connectShops();
        String summary =
                "ISP " + ISP + " has " + HOMES + " homes in the pool group " + GROUP + ", whose first pool is full";
        if (!hasFaults) {
            return List.of(summary);
        }
        DemoSession jane = homes.get(0);
        causeConflict(jane);
        refuseLogins();
        return List.of(
                summary,
                "on purpose, two sessions send accounting for " + jane.address()
                        + ", three logins fail, and bng-york-1 will fall silent");
    }

    /** Returns queries of the status page with their descriptions. */
    public Map<String, String> examples() {
        Map<String, String> examples = new LinkedHashMap<>();
        examples.put(
                "?find=jane@" + REALM, hasFaults ? "a subscriber with a conflict and a refused login" : "a subscriber");
        examples.put("?find=" + DemoSession.mac(1), "a MAC address");
        examples.put("?view=group&id=" + GROUP, "a pool group");
        examples.put("?view=pool&id=" + DemoTour.POOL_V4, "a pool");
        examples.put("?view=bngs", "the BNGs");
        examples.put("?view=events", "the failures and the join");
        examples.put(
                "?view=history&ip=" + HOTSPOT_ADDRESS + "&at=" + reportedTime.truncatedTo(ChronoUnit.SECONDS),
                "who had an address");
        return examples;
    }

    private void createCatalogue() {
        createPool("leeds-1", "198.51.100.0/26", Map.of());
        createPool("leeds-2", "198.51.100.128/25", Map.of("hold_seconds", DAY_SECONDS));
        createPool("leeds-v6", "3fff:0:100::/44", Map.of("prefix", 56));
        // A BNG reports three times in a lease, so a short lease makes this pool's BNG overdue within minutes.
        createPool("york-shops", "203.0.113.128/27", hasFaults ? Map.of("ttl", 180) : Map.of());
        http.send("POST", "groups", Map.of("id", GROUP, "pools", List.of("leeds-1", "leeds-2")));
        http.send(
                "PUT",
                "isps/" + ISP,
                Map.of(
                        "name",
                        "Acme Broadband",
                        "realm",
                        REALM,
                        "pools",
                        List.of(GROUP, "leeds-v6"),
                        "dns",
                        List.of("192.0.2.53"),
                        "second_line",
                        "reject"));
        http.send(
                "PUT",
                "subscribers/" + home(0),
                Map.of("name", "Jane Doe", "service_plan", "Fibre 500", "isp_id", ISP, "status", "active"));
        reserve("leeds-2", Map.of("ip", "198.51.100.250", "subscriber_id", "surgery@" + REALM));
        reserve("leeds-2", Map.of("ip", "198.51.100.251", "mac", DemoSession.mac(255)));
        reserve("leeds-v6", Map.of("ip", "3fff:0:10f:ff00::/56", "duid", "0003000100005e0053ff"));
        reserve("york-shops", Map.of("ip", SHOP_ADDRESS, "subscriber_id", "bakery@" + REALM));
    }

    private void createPool(String id, String cidr, Map<String, Object> settings) {
        Map<String, Object> pool = new LinkedHashMap<>(Map.of("id", id, "cidr", cidr, "ttl", 7 * DAY_SECONDS));
        pool.putAll(settings);
        http.send("POST", "pools", pool);
    }

    private void reserve(String pool, Map<String, String> reservation) {
        http.send("POST", "pools/" + pool + "/reservations", reservation);
    }

    private static String home(int line) {
        return (line == 0 ? "jane" : "home-" + (1000 + line)) + "@" + REALM;
    }

    private List<DemoSession> connectHomes() {
        List<DemoSession> homes = IntStream.range(0, HOMES)
                .mapToObj(line -> inLeeds(home(line), 1 + line % 2, line))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (List<DemoSession> batch : List.of(
                    homes.subList(0, HOMES - DISCONNECTED_HOMES), homes.subList(HOMES - DISCONNECTED_HOMES, HOMES))) {
                List<CompletableFuture<Void>> logins = new ArrayList<>();
                batch.forEach(home -> logins.add(CompletableFuture.runAsync(() -> home.connect(""), threads)));
                logins.forEach(CompletableFuture::join);
            }
        } finally {
            threads.shutdownNow();
        }
        return homes;
    }

    private void connectShops() {
        for (String shop : List.of("bakery", "florist", "garage")) {
            inYork(shop + "@" + REALM).connect("york-shops").report("Interim-Update");
        }
    }

    /** A router at the other BNG has Jane's address configured by hand. */
    private void causeConflict(DemoSession jane) {
        DemoSession intruder = inLeeds("workshop@" + REALM, 2, nextLine++).withAddress(jane.address());
        intruder.reportConflict("Start");
        jane.report("Interim-Update");
        intruder.reportConflict("Interim-Update");
    }

    /** The causes are a second line, a static address that is in use, and a misspelt realm. */
    private void refuseLogins() {
        inLeeds(home(0), 2, nextLine++).failToConnect("", 409);
        inYork("butcher@" + REALM).withStaticAddress(SHOP_ADDRESS).failToConnect("york-shops", 409);
        inLeeds("joe@acne.example", 1, nextLine++).failToConnect("", 400);
    }

    private DemoSession inLeeds(String user, int bng, int line) {
        return new DemoSession(http, user, "bng-leeds-" + bng, "192.0.2." + bng, line);
    }

    private DemoSession inYork(String user) {
        return new DemoSession(http, user, "bng-york-1", "192.0.2.11", nextLine++);
    }
}
