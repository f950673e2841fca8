package io.nexus.cli.transfer.export;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.AllocationView;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.Prefix;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Exports pools in a {@link LeaseFormat}. Every allocation of the source gets a line, and so does every reserved address, so
 * that the other server gives none of them to a new subscriber.
 */
public final class LeaseExport {
    /** The cluster ends a lease that it does not keep within this time. */
    private static final long EXPIRY_DELAY_SECONDS = 5;

    /** Reads the contents of pools. */
    public interface Source {
        List<Reservation> reservations(String poolId);

        void forEachAllocation(String poolId, Consumer<Allocation> visitor);
    }

    private final LeaseFormat format;
    private final List<Pool> pools = new ArrayList<>();
    private final List<String> skippedPools = new ArrayList<>();
    private long offers;
    private long idleReservations;
    private long reservationsInUse;

    /**
     * Selects the pools of the format's address family.
     *
     * @throws CommandException if there is none, or the format cannot hold them together
     */
    public LeaseExport(LeaseFormat format, List<Pool> candidates) {
        this.format = format;
        for (Pool pool : candidates) {
            if (subnet(pool).family() == format.family()) {
                pools.add(pool);
            } else {
                skippedPools.add(pool.getSpec().getId());
            }
        }
        if (pools.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "This format holds only " + familyName() + " addresses, and no " + familyName()
                            + " pool is selected.");
        }
        pools.sort(Comparator.comparing(pool -> addresses(pool).first()));
        requireNoOverlap();
        format.prepare(pools);
    }

    /** Passes the header and then all lines to {@code out}. */
    public void write(Source source, Consumer<String> out) {
        out.accept(format.header());
        for (Pool pool : pools) {
            String poolId = pool.getSpec().getId();
            Set<String> used = new HashSet<>();
            source.forEachAllocation(poolId, allocation -> {
                used.add(allocation.getIp());
                offers += allocation.getState().equals("OFFERED") ? 1 : 0;
                out.accept(format.line(allocation));
            });
            for (Reservation reservation : source.reservations(poolId)) {
                if (used.add(reservation.getIp())) {
                    idleReservations++;
                    out.accept(format.line(asPermanent(poolId, reservation)));
                } else {
                    reservationsInUse++;
                }
            }
            format.freeLines(pool, used, out);
        }
    }

    /** Returns the messages for the operator. Call it after {@link #write}. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>(format.notes());
        if (!skippedPools.isEmpty()) {
            notes.add("Not exported, because the format holds only " + familyName() + ": "
                    + String.join(", ", skippedPools) + ".");
        }
        if (offers > 0) {
            notes.add(Plurals.count(offers, "offer") + ": written as leases that end with the offer.");
        }
        if (idleReservations > 0) {
            notes.add(Plurals.count(idleReservations, "unused reservation") + ": written as permanent allocations.");
        }
        if (reservationsInUse > 0) {
            notes.add(Plurals.count(reservationsInUse, "reservation") + " in use: only the allocation is written."
                    + " List them with `nexus export --reservations-only`.");
        }
        long resting = pools.stream().mapToLong(Pool::getResting).sum();
        if (resting > 0) {
            notes.add(Plurals.count(resting, "address", "addresses")
                    + " on hold, quarantined or declined: free in the export, unless suspect.");
        }
        return notes;
    }

    static Prefix subnet(Pool pool) {
        return AddressText.parsePrefix(pool.getSpec().getCidr()).get();
    }

    private static AddressRange addresses(Pool pool) {
        String range = pool.getSpec().getRange();
        return range.isEmpty()
                ? AddressRange.of(subnet(pool))
                : PoolRange.parse(range, pool.getSpec().getPrefixLength()).get();
    }

    /** The other servers identify a lease by its address alone, so one lease would replace the other. */
    private void requireNoOverlap() {
        for (int i = 1; i < pools.size(); i++) {
            Pool previous = pools.get(i - 1);
            Pool pool = pools.get(i);
            if (addresses(previous).overlaps(addresses(pool))) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "Pools " + previous.getSpec().getId() + " and "
                                + pool.getSpec().getId()
                                + " overlap, and this format has no address spaces. Export each space to its own file"
                                + " with --pool.");
            }
        }
    }

    private static Allocation asPermanent(String poolId, Reservation reservation) {
        String name = reservation.getName();
        Allocation.Builder allocation = Allocation.newBuilder()
                .setPoolId(poolId)
                .setIp(reservation.getIp())
                .setPrefixLength(reservation.getPrefixLength())
                .setAllocType(AllocType.ALLOC_TYPE_PERMANENT)
                .setSubscriberId(name);
        return switch (Claimant.Kind.valueOf(reservation.getKind())) {
            case SUBSCRIBER -> allocation.build();
            case MAC -> allocation.setMac(name).build();
            case DUID -> {
                String duid = name.substring(0, name.indexOf('/'));
                yield allocation
                        .setSubscriberId(duid)
                        .setDuid(duid)
                        .setIaid(Integer.parseUnsignedInt(name.substring(duid.length() + 1)))
                        .build();
            }
        };
    }

    private String familyName() {
        return format.family() == Family.IPV4 ? "IPv4" : "IPv6";
    }

    /**
     * Returns the allocation as an export writes it. A lease that the cluster keeps past its expiry time may be in use, so it
     * gets one more lease time; whoever reads the export would otherwise drop it. A lease without a deadline gets one.
     */
    public static Allocation withKeptLeaseExtended(Allocation allocation, Instant now) {
        if (ProtoMapper.isSynchronized(allocation)) {
            return allocation.toBuilder()
                    .setExpiresAt(now.plus(AllocationView.EXPORTED_LEASE_TIME).getEpochSecond())
                    .build();
        }
        long expiresAt = allocation.getExpiresAt();
        return expiresAt == 0 || expiresAt > now.getEpochSecond() - EXPIRY_DELAY_SECONDS
                ? allocation
                : allocation.toBuilder()
                        .setExpiresAt(now.getEpochSecond() + expiresAt - allocation.getLastRenewed())
                        .build();
    }
}
