package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The BNGs and subscriber lines of one run. */
final class Topology {
    final List<Bng> bngs = new ArrayList<>();
    final List<AccessLine> lines = new ArrayList<>();
    final boolean sharedIdentifier;
    private final Map<Bng, String> labels = new HashMap<>();
    private final Run run;
    private final RandomStream random;

    Topology(Run run, Network network) {
        this.run = run;
        this.random = run.setupRandom();
        this.sharedIdentifier = run.population() != Population.IDENTIFIED && random.chance(0.3);
        addBngs(network);
        if (run.model().has(Hazard.TWINS_AT_QUIET_BNG)) {
            lines.addAll(QuietBngTwins.lines(run, bngs.get(0), bngs.get(1)));
        } else {
            addLines();
        }
    }

    List<AccessLine> linesAt(Bng bng) {
        return lines.stream().filter(line -> line.bng().equals(bng)).toList();
    }

    /** Returns a name or address that only this BNG has. */
    String labelOf(Bng bng) {
        return labels.get(bng);
    }

    /** The BNGs may share a factory NAS-Identifier or a default NAS-IP-Address, but not both. */
    private void addBngs(Network network) {
        boolean sharedAddress = !sharedIdentifier && random.chance(0.15);
        boolean proxied = random.chance(0.5);
        BngProfile common = BngProfile.random(run);
        boolean needsTwo = run.model().has(Hazard.BNG_FAILURE) || run.model().has(Hazard.TWINS_AT_QUIET_BNG);
        for (int number = random.between(needsTwo ? 2 : 1, 3); number > 0; number--) {
            Map<String, String> name = Map.of("NAS-Identifier", sharedIdentifier ? "MikroTik" : "bng" + number);
            Map<String, String> address =
                    Map.of("NAS-IP-Address", sharedAddress ? "127.0.0.1" : "198.51.100." + number);
            Map<String, String> both = new TreeMap<>(name);
            both.putAll(address);
            Map<String, String> unique = sharedIdentifier
                            || (!sharedAddress && run.population() != Population.IDENTIFIED && random.chance(0.5))
                    ? address
                    : name;
            String source = "203.0.113." + (proxied ? 99 : number);
            Bng.Identity identity = random.oneOf(List.of(
                    new Bng.Identity(both, both, source),
                    new Bng.Identity(both, unique, source),
                    new Bng.Identity(unique, unique, source)));
            Bng bng = new Bng(run, network, random.chance(0.5) ? common : BngProfile.random(run), identity);
            bngs.add(bng);
            labels.put(bng, unique.values().iterator().next());
        }
    }

    private void addLines() {
        boolean mayShare = run.population() == Population.AMBIGUOUS;
        double sharing = run.meets(random, Hazard.POOR_IDENTITIES, 0.5) ? 1.0 : random.oneOf(List.of(0.0, 0.4, 1.0));
        boolean spreadsClones = run.model().has(Hazard.CLONES_ON_TWO_BNGS);
        List<Bng> withoutClone = new ArrayList<>(bngs);
        // Port ids tell cloned MAC addresses apart within one BNG, and circuit ids across BNGs.
        List<Bng> identifying = random.chance(0.5)
                ? bngs.stream()
                        .filter(bng -> bng.profile.identifiesLines())
                        .limit(1)
                        .toList()
                : bngs.stream().filter(bng -> bng.profile.circuitId()).toList();
        for (int number = random.between(run.poolSize().linesMin, run.poolSize().linesMax); number > 0; number--) {
            boolean shared = mayShare && random.chance(sharing);
            boolean cloned = shared
                    && (spreadsClones
                            ? !withoutClone.isEmpty() && random.chance(0.7)
                            : !identifying.isEmpty() && random.chance(0.3));
            List<Bng> reachable = bngs;
            if (cloned) {
                reachable = spreadsClones ? List.of(withoutClone.remove(0)) : identifying;
            }
            String user = shared ? AccessLine.SHARED_USER : "user" + number;
            String staticAddress = null;
            if (!run.isp().releasedConfiguration() && random.chance(0.15)) {
                boolean isPossible =
                        mayShare || lines.stream().noneMatch(line -> Isp.STATIC_IN_POOL.equals(line.staticAddress()));
                staticAddress = shared || (isPossible && random.chance(0.5))
                        ? Isp.STATIC_IN_POOL
                        : Isp.STATIC_OUTSIDE_POOLS + number;
            }
            AccessLine.Subscriber subscriber =
                    new AccessLine.Subscriber(number, user, cloned ? 0 : number, staticAddress);
            lines.add(new AccessLine(run, reachable, subscriber));
        }
    }
}
