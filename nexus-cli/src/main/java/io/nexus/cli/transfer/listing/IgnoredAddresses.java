package io.nexus.cli.transfer.listing;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.InvalidCellException;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The listed addresses that a run does not protect, although Nexus gives them out or soon may.
 *
 * @param otherPools the ids of the pools that have listed addresses, but that the run does not cover
 * @param nearPools the IPv4 addresses that a pool of the run would gain if it lost its exclusions, or doubled its size
 */
public record IgnoredAddresses(List<String> otherPools, List<Prefix> nearPools) {
    /**
     * Finds the addresses in one listing.
     *
     * @param visited the pools in which the BNG has something
     * @param selected the ids of the pools that the run covers
     * @param all the pools of the address space
     */
    static IgnoredAddresses find(
            SessionListing listing, List<KnownPool> visited, Set<String> selected, List<KnownPool> all) {
        Set<String> otherPools = new TreeSet<>();
        Set<Prefix> nearPools = new TreeSet<>();
        for (KnownPool pool : visited) {
            if (!selected.contains(pool.id())) {
                if (!listing.unitsOf(pool).isEmpty()) {
                    otherPools.add(pool.id());
                }
            } else if (pool.addresses().first().family() == Family.IPV4) {
                nearPools.addAll(near(listing, pool, all));
            }
        }
        return new IgnoredAddresses(List.copyOf(otherPools), List.copyOf(nearPools));
    }

    /** A listing often shows the pool's gateway as the local end of each session, so that address does not count. */
    private static List<Prefix> near(SessionListing listing, KnownPool pool, List<KnownPool> all) {
        Prefix cidr = pool.addresses().coveringPrefix();
        Prefix doubled = Prefix.masked(Family.IPV4, cidr.hi(), cidr.lo(), Math.max(0, cidr.length() - 1));
        KnownPool enlarged;
        try {
            enlarged = KnownPool.of(PoolSpec.newBuilder()
                    .setId(pool.id())
                    .setCidr(doubled.toString())
                    .build());
        } catch (InvalidCellException e) {
            return List.of(); // no pool can have that size
        }
        List<AddressRange> taken = all.stream()
                .map(KnownPool::addresses)
                .filter(range -> range.overlaps(doubled))
                .toList();
        return listing.unitsOf(enlarged).keySet().stream()
                .filter(unit -> pool.addresses().overlaps(unit)
                        ? pool.withholds(unit)
                        : taken.stream().noneMatch(range -> range.overlaps(unit)))
                .filter(unit -> !unit.address().equals(pool.spec().getGateway()))
                .toList();
    }
}
