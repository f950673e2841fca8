package io.nexus.cli.transfer;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AllocationOrBuilder;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.UserNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One allocation from an import file, and its outcome. An import holds millions of rows, so a row keeps no protobuf
 * message and shares the strings that repeat. The importing thread updates it, or the callback of its request does.
 */
public final class ImportRow {
    private static final long NO_MAC = -1;
    private static final int MAC_OCTETS = 6;

    /** The outcome of a row so far. */
    public enum State {
        /** The allocation is not in the cluster. */
        NEW,
        /** The cluster already has the allocation. */
        UNCHANGED,
        /** The cluster has the allocation, and the row gives it a later end, a stronger type or another attachment. */
        EXTENDED,
        /** The row takes the place of a conflicting allocation. */
        REPLACED,
        /** The allocation conflicts with the cluster's state. */
        CONFLICTING,
        /** The lease has expired. */
        ENDED,
        /** This run created the allocation. */
        IMPORTED
    }

    /** Identifies the holder of an allocation within its pool. */
    public record Holder(String poolId, String subscriber, String duid, int iaid) {}

    /** An address or prefix of a pool. */
    public record Unit(String poolId, Prefix prefix) {}

    private record Conflict(String reason, String detail) {}

    private final String file;
    private final long line;
    private final String poolId;
    private final Prefix prefix;
    private String subscriberId;
    private final String duid;
    private final long mac;
    private final String gatewayId;
    private final byte @Nullable [] circuitIdUtf8;
    private int iaid;
    private boolean allowsAnyIaid;
    private boolean isSecondary;
    private boolean reclaims;
    private boolean isSession;
    private boolean isStatic;
    private boolean followsBilling;
    private boolean joinsAllocation;
    private final long grantedAt;
    private AllocType type;
    private long expiresAt;
    private int ttlSeconds;
    private volatile State state = State.NEW;
    private volatile @Nullable Conflict conflict;

    /**
     * Creates a row in the state {@code NEW}.
     *
     * @param allocation the validated fields in the cluster's notation; its address is ignored
     * @param ttlSeconds the lease time, or 0 to use {@code expires_at} or the pool's default
     */
    public ImportRow(RowPosition position, AllocationOrBuilder allocation, Prefix prefix, long ttlSeconds) {
        this.file = position.file();
        this.line = position.line();
        this.poolId = allocation.getPoolId().intern();
        this.prefix = prefix;
        this.subscriberId = allocation.getSubscriberId();
        this.duid = orShared(allocation.getDuid());
        this.mac = pack(allocation.getMac());
        this.gatewayId = orShared(allocation.getGatewayId()).intern();
        this.circuitIdUtf8 = allocation.getCircuitId().isEmpty()
                ? null
                : allocation.getCircuitId().getBytes(StandardCharsets.UTF_8);
        this.iaid = allocation.getIaid();
        this.grantedAt = allocation.getAllocatedAt();
        this.type = allocation.getAllocType();
        this.expiresAt = allocation.getExpiresAt();
        this.ttlSeconds = Math.toIntExact(ttlSeconds);
    }

    private static String orShared(String text) {
        return text.isEmpty() ? "" : text;
    }

    private static long pack(String mac) {
        if (mac.isEmpty()) {
            return NO_MAC;
        }
        return ByteBuffer.allocate(Long.BYTES)
                .put(Long.BYTES - MAC_OCTETS, Macs.parse(mac).get())
                .getLong();
    }

    public RowPosition position() {
        return new RowPosition(file, line);
    }

    public long line() {
        return line;
    }

    public String poolId() {
        return poolId;
    }

    public Prefix prefix() {
        return prefix;
    }

    public String address() {
        return prefix.toString();
    }

    public String subscriberId() {
        return subscriberId;
    }

    public String duid() {
        return duid;
    }

    public int iaid() {
        return iaid;
    }

    /** Returns the octets of the MAC address, or none. */
    byte[] macOctets() {
        if (mac == NO_MAC) {
            return new byte[0];
        }
        return Arrays.copyOfRange(
                ByteBuffer.allocate(Long.BYTES).putLong(mac).array(), Long.BYTES - MAC_OCTETS, Long.BYTES);
    }

    /** Returns the MAC address with colons, or an empty string. */
    public String mac() {
        return mac == NO_MAC ? "" : Macs.format(macOctets());
    }

    public String gatewayId() {
        return gatewayId;
    }

    public String circuitId() {
        return circuitIdUtf8 == null ? "" : new String(circuitIdUtf8, StandardCharsets.UTF_8);
    }

    public AllocType type() {
        return type;
    }

    /** Returns when the old server granted or last renewed the lease in Unix seconds, or 0 if the file does not say. */
    long grantedAt() {
        return grantedAt;
    }

    /** Returns whether the row's client has another row that it uses first; see {@link SharedHolders}. */
    boolean isSecondary() {
        return isSecondary;
    }

    /**
     * Returns whether the import reclaims the address, so that the cluster itself replaces outdated leases and holds. That applies
     * to an open session, unless the {@link ImportPlan} finds that its pool has lost no writes.
     */
    boolean reclaims() {
        return reclaims;
    }

    /** Records what the row was in the other system. */
    public void setOrigin(RowOrigin origin) {
        boolean isPermanent = type == AllocType.ALLOC_TYPE_PERMANENT;
        reclaims = origin == RowOrigin.ACCOUNTING_SESSION;
        isSession = origin.isSession() && !isPermanent;
        followsBilling = origin == RowOrigin.AAA_STATIC && isPermanent;
        isStatic = followsBilling || (origin == RowOrigin.BNG_STATIC && isPermanent);
    }

    /** Returns whether a running session uses the address. */
    public boolean isSession() {
        return isSession;
    }

    /** Returns whether the row is a session on a permanent allocation without a BNG. No read shows whether the cluster knows of it. */
    boolean joinsAllocation() {
        return joinsAllocation && state == State.UNCHANGED;
    }

    /** Notes that the cluster has the address as a permanent allocation, which keeps its own origin. */
    void matchPermanent(boolean hasBng) {
        followsBilling = false;
        joinsAllocation = isSession && !hasBng;
    }

    /** Returns whether the import {@linkplain StaticMarks marks} the address. */
    boolean followsBilling() {
        return followsBilling;
    }

    /** Returns whether the address is a user's static one. */
    boolean isStatic() {
        return isStatic;
    }

    /** Returns whether an AAA server may take both names for one user, such as {@code Ann@isp.example} and {@code ann}. */
    boolean isVariantOf(String name) {
        return UserNames.areRelated(name, subscriberId);
    }

    /** Returns whether another row for this address has the same holder. A session may spell the owner of a static address differently. */
    public boolean hasHolderOf(ImportRow other) {
        return holder().equals(other.holder())
                || (((isStatic && other.isSession) || (isSession && other.isStatic))
                        && isVariantOf(other.subscriberId));
    }

    void setReclaims(boolean value) {
        reclaims = value;
    }

    void setTtlSeconds(long seconds) {
        ttlSeconds = Math.toIntExact(seconds);
    }

    void markSecondary() {
        isSecondary = true;
    }

    /** Returns the end of the lease in Unix seconds, or 0 if the file gives none. */
    public long expiresAt() {
        return expiresAt;
    }

    /** Builds a message of the row's fields, except the address. */
    public Allocation allocation() {
        return Allocation.newBuilder()
                .setPoolId(poolId)
                .setSubscriberId(subscriberId)
                .setAllocType(type)
                .setMac(mac())
                .setDuid(duid)
                .setIaid(iaid)
                .setExpiresAt(expiresAt)
                .setGatewayId(gatewayId)
                .setCircuitId(circuitId())
                .build();
    }

    public Holder holder() {
        return new Holder(poolId, subscriberId, duid, iaid);
    }

    public Unit unit() {
        return new Unit(poolId, prefix);
    }

    /**
     * Lets the import choose the IAID. Call this for every row of a subscriber that has several addresses in one pool
     * if the file does not tell them apart.
     */
    public void allowAnyIaid() {
        allowsAnyIaid = true;
    }

    public boolean allowsAnyIaid() {
        return allowsAnyIaid;
    }

    /** Sets the spelling of the subscriber id and the IAID that the cluster has or is going to have. */
    void setHolder(String storedId, int chosenIaid) {
        if (!storedId.equals(subscriberId)) {
            subscriberId = storedId;
        }
        iaid = chosenIaid;
    }

    /**
     * Takes the name, type and end of another row for the same allocation if that row ends later. A permanent row ends last,
     * and a row that leaves the end to the pool's default ends before any other that has not expired.
     */
    public void takeLaterEnd(ImportRow other, long nowSeconds) {
        isSession |= other.isSession;
        isStatic |= other.isStatic;
        followsBilling |= other.followsBilling;
        if (other.rank(nowSeconds) > rank(nowSeconds)) {
            subscriberId = other.subscriberId;
            type = other.type;
            expiresAt = other.expiresAt;
            ttlSeconds = other.ttlSeconds;
            if (state == State.ENDED) {
                state = State.NEW;
            }
        }
    }

    private long rank(long nowSeconds) {
        Long ttl = ttl(nowSeconds);
        if (ttl == null) {
            return -1;
        }
        return type == AllocType.ALLOC_TYPE_PERMANENT ? Long.MAX_VALUE : ttl;
    }

    /**
     * Returns the remaining lease time in seconds, 0 for the pool's default or a permanent allocation, or null if
     * expired.
     */
    public @Nullable Long ttl(long nowSeconds) {
        boolean isLease = type != AllocType.ALLOC_TYPE_PERMANENT;
        if (isLease && expiresAt > 0) {
            long remaining = expiresAt - nowSeconds;
            return remaining > 0 ? remaining : null;
        }
        return isLease ? ttlSeconds : 0L;
    }

    public State state() {
        return state;
    }

    public void setState(State newState) {
        state = newState;
        conflict = null;
    }

    public void markConflict(String reasonCode, String text) {
        state = State.CONFLICTING;
        conflict = new Conflict(reasonCode, text);
    }

    /** Returns the error reason of a conflicting row, or an empty string. */
    public String reason() {
        Conflict current = conflict;
        return current == null ? "" : current.reason;
    }

    /** Returns the explanation for a conflicting row, or an empty string. */
    public String detail() {
        Conflict current = conflict;
        return current == null ? "" : current.detail;
    }
}
