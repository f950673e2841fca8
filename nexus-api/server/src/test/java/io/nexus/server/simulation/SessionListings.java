package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The session listings of one BNG. An address appears in them up to almost two minutes after its Access-Request. A listing may be
 * cut, even to nothing, and nothing shows that.
 *
 * <p>Two wrong tables in a row are a stated limit of the reuse rule. After a listing has omitted an address, another one may therefore
 * omit it only once Nexus has counted a later table that was right about the address. Tables that overlap are not in a row, so one
 * fault of the BNG may cut all of them.
 */
final class SessionListings {
    private static final int DELAY_MILLIS_MAX = 119_000;

    private final Run run;
    private final RandomStream random;
    private final Bng bng;
    private final SessionTables tables;
    private final double cutRate;
    private final double lateRate;
    private final double namedRate;
    private final Map<AddressUse, Long> listedFromMillis = new HashMap<>();

    /** For each address, the listings that have omitted it since the last table that was right about it. */
    private final Map<String, List<Listing>> omissions = new HashMap<>();

    SessionListings(Run run, Bng bng, SessionTables tables) {
        this.run = run;
        this.random = run.random("listings of " + bng.name());
        this.bng = bng;
        this.tables = tables;
        cutRate = random.oneOf(List.of(0.1, 0.4, 0.9));
        lateRate = random.oneOf(List.of(0.0, 0.2, 0.7));
        namedRate = random.oneOf(List.of(0.0, 0.5, 1.0));
    }

    /** Fills the listing with the sessions that the BNG shows now. */
    void fill(Listing listing) {
        boolean hasNames = random.chance(namedRate);
        double omittedShare = !run.isHealed() && random.chance(cutRate) ? random.oneOf(List.of(0.2, 0.6, 1.0)) : 0;
        for (AddressUse use : tables.current()) {
            if (!use.connection.bng().equals(bng)) {
                continue;
            }
            if (run.loop().now() < listedFromMillis.computeIfAbsent(use, this::drawFirstListing)) {
                run.trace().reached(ListingScenario.ADDRESS_NOT_YET_LISTED);
            } else if (random.chance(omittedShare) && mayOmit(use.address)) {
                omit(use.address, listing);
            } else {
                listing.users.put(use.address, hasNames ? use.login.userName() : "");
            }
        }
        run.trace().logRow(null, () -> bng.name() + " shows " + listing.users + " and omits " + listing.omitted);
    }

    private long drawFirstListing(AddressUse use) {
        return use.login.sentMillis()
                + (random.chance(lateRate) ? random.between(60_000, DELAY_MILLIS_MAX) : random.between(0, 2_000));
    }

    private boolean mayOmit(String address) {
        return omissions.getOrDefault(address, List.of()).stream().noneMatch(earlier -> earlier.mayBeCounted);
    }

    private void omit(String address, Listing listing) {
        List<Listing> omitting = omissions.computeIfAbsent(address, first -> new ArrayList<>());
        if (!omitting.isEmpty()) {
            run.trace().reached(ListingScenario.OVERLAPPING_CUT_TABLES);
        }
        omitting.add(listing);
        listing.omitted.add(address);
    }

    /** @param isCounted every pool has answered the run's COUNT_TABLE step */
    void ended(Listing listing, boolean isCounted) {
        listing.endedMillis = run.loop().now();
        if (!listing.mayBeCounted) {
            omissions.values().forEach(omitting -> omitting.remove(listing));
        }
        if (!isCounted) {
            return;
        }
        omissions
                .values()
                .removeIf(omitting -> omitting.stream().allMatch(earlier -> earlier.endedMillis < listing.begunMillis));
        if (!listing.omitted.isEmpty()) {
            run.trace()
                    .reached(
                            listing.users.isEmpty()
                                    ? ListingScenario.EMPTIED_TABLE_COUNTED
                                    : ListingScenario.CUT_TABLE_COUNTED);
        }
    }

    @Override
    public String toString() {
        return "cut " + cutRate + ", late " + lateRate + ", with names " + namedRate;
    }
}
