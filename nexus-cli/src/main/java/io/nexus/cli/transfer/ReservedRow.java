package io.nexus.cli.transfer;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Reservation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.UserNames;
import java.util.HexFormat;

/**
 * A reservation from an import file or from the cluster, in a form that can be compared.
 *
 * @param staticOrigin as in {@link ReserveRequest}; empty unless the address follows billing
 */
public record ReservedRow(RowPosition position, ImportRow.Unit unit, Claimant claimant, String staticOrigin) {
    private static final HexFormat OCTETS = HexFormat.ofDelimiter(":");

    /** Identifies a claimant within a pool. */
    public record Claim(String poolId, Claimant claimant) {}

    /** Converts a reservation of the cluster. Its line number is 0. */
    public static ReservedRow of(String poolId, Reservation reservation) {
        Claimant.Kind kind = Claimant.Kind.valueOf(reservation.getKind());
        String name = reservation.getName();
        return new ReservedRow(
                RowPosition.ofLine(0),
                new ImportRow.Unit(
                        poolId,
                        AddressText.parsePrefix(reservation.getIp() + "/" + reservation.getPrefixLength())
                                .get()),
                new Claimant(kind, kind == Claimant.Kind.MAC ? name.replace(":", "") : name),
                reservation.getStaticOrigin());
    }

    public ReserveRequest request() {
        ReserveRequest.Builder request = ReserveRequest.newBuilder()
                .setPoolId(unit.poolId())
                .setIp(address())
                .setStaticOrigin(staticOrigin);
        String name = claimant.name();
        int slash = name.indexOf('/');
        return switch (claimant.kind()) {
            case SUBSCRIBER -> request.setSubscriberId(name).build();
            case MAC ->
                request.setMac(OCTETS.formatHex(HexFormat.of().parseHex(name))).build();
            case DUID ->
                request.setDuid(name.substring(0, slash))
                        .setIaid(Integer.parseUnsignedInt(name.substring(slash + 1)))
                        .build();
        };
    }

    /** Returns the claim. A claimant can have only one reservation in a pool, apart from static addresses. */
    public Claim claim() {
        return new Claim(unit.poolId(), claimant);
    }

    String address() {
        return unit.prefix().toString();
    }

    public boolean isStatic() {
        return !staticOrigin.isEmpty();
    }

    /** True if this is a static address of the user name, or of a variant with another case or without its realm. */
    boolean isStaticOf(String subscriber) {
        return isStatic() && UserNames.areRelated(claimant.name(), subscriber);
    }

    /** Returns whether the claimant is the holder of the allocation. The address of anybody else cannot be reserved. */
    public boolean isFor(Allocation held) {
        Identity holder = new Identity(held.getSubscriberId(), HexFormat.of().parseHex(held.getDuid()), held.getIaid());
        byte[] mac = held.getMac().isEmpty()
                ? new byte[0]
                : Macs.parse(held.getMac()).get();
        return claimant.is(holder, mac) || isStaticOf(holder.subscriber());
    }
}
