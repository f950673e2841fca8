package io.nexus.statemachine.model;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The device and the access line behind a RADIUS packet. The components are only compared, so all but the MAC address are
 * hashes. 0 is unknown.
 *
 * @param mac of the device, in the low 48 bits
 * @param agentCircuit the circuit id from the access node, which is the same at every BNG
 * @param agentRemote the remote id from the access node
 * @param caller a Calling-Station-Id that is no MAC address
 * @param portId the stable part of NAS-Port-Id
 * @param nasPort NAS-Port, which many BNGs change at each redial
 * @param imsi the SIM behind a mobile gateway; this and the following components need feature level 2
 * @param bearer the SIM's connection: its NSAPI and access point name
 * @param endpoint the outer IP address of a VPN or tunnel client, which a whole NAT may share and which may change
 */
public record AccessLine(
        long mac,
        long agentCircuit,
        long agentRemote,
        long caller,
        long portId,
        long nasPort,
        long imsi,
        long bearer,
        long endpoint) {
    public static final AccessLine UNKNOWN = new AccessLine(0, 0, 0, 0, 0, 0);

    /** Creates a line with the components of feature level 1. */
    public AccessLine(long mac, long agentCircuit, long agentRemote, long caller, long portId, long nasPort) {
        this(mac, agentCircuit, agentRemote, caller, portId, nasPort, 0, 0, 0);
    }

    public int requiredFeatureLevel() {
        return imsi == 0 && bearer == 0 && endpoint == 0 ? FeatureLevel.LEVEL_1 : FeatureLevel.LEVEL_2;
    }

    public boolean isUnknown() {
        return equals(UNKNOWN);
    }

    /** Returns the components in the order in which they are stored and hashed. */
    public long[] components() {
        return new long[] {mac, agentCircuit, agentRemote, caller, portId, nasPort, imsi, bearer, endpoint};
    }

    /** True if at most the remote id differs, which an ISP may change during a session, for example with the tariff. */
    public boolean isSameButForRemoteId(AccessLine other) {
        return other.equals(withRemoteIdOf(other));
    }

    public AccessLine withRemoteIdOf(AccessLine other) {
        return new AccessLine(mac, agentCircuit, other.agentRemote, caller, portId, nasPort, imsi, bearer, endpoint);
    }

    public AccessLine withoutNasPort() {
        return new AccessLine(mac, agentCircuit, agentRemote, caller, portId, 0, imsi, bearer, endpoint);
    }

    /** True if both lines have a Calling-Station-Id, and it is the same. */
    public boolean hasSameStationId(AccessLine other) {
        return agree(mac, other.mac) || agree(caller, other.caller);
    }

    /** True if any component, even NAS-Port, is known on both lines and differs. A Calling-Station-Id may be either of two components. */
    public boolean differsInAnyComponent(AccessLine other) {
        long[] own = components();
        long[] others = other.components();
        boolean hasOtherStationId = (mac | caller) != 0 && (other.mac | other.caller) != 0 && !hasSameStationId(other);
        return hasOtherStationId || IntStream.range(0, own.length).anyMatch(i -> differ(own[i], others[i]));
    }

    public boolean hasSameDevice(AccessLine other) {
        return agree(mac, other.mac);
    }

    public boolean hasOtherDevice(AccessLine other) {
        return differ(mac, other.mac);
    }

    /**
     * True if a login on the other line may take over this line's address at feature level 1.
     *
     * @param isSameBng without a MAC address, the attributes identify a line only within one BNG
     * @param isNameShared several lines use the user name. Their devices may share a factory MAC address, so at another BNG
     *     only the access node's circuit id shows that a device has moved.
     */
    public boolean isRedialledBy(AccessLine other, boolean isSameBng, boolean isNameShared) {
        if (mac != other.mac) {
            return false;
        }
        if (mac == 0) {
            return isSameBng && (equals(other) || isConfirmedBy(other));
        }
        return !differsFrom(other) && (isSameBng || !isNameShared || agree(agentCircuit, other.agentCircuit));
    }

    /** True if a packet from the same BNG shows this line: an attribute agrees, and no stable one disagrees. */
    public boolean isConfirmedBy(AccessLine other) {
        if (differsFrom(other)) {
            return false;
        }
        return agree(mac, other.mac)
                || agree(agentCircuit, other.agentCircuit)
                || agree(caller, other.caller)
                || agree(imsi, other.imsi)
                || agree(endpoint, other.endpoint)
                || (!differ(nasPort, other.nasPort) && (agree(portId, other.portId) || agree(nasPort, other.nasPort)));
    }

    /**
     * True if the other line is certainly not this one. A BNG may format the port differently in accounting, so the port
     * does not count against an equal MAC address.
     */
    public boolean isContradictedBy(AccessLine other) {
        return hasSameDevice(other) ? hasOtherAgentIds(other) : differsFrom(other);
    }

    /**
     * The identity under which this line holds a lease if the user name's plain identity is taken. It has no DUID, and an
     * IAID from the components that a redial keeps.
     *
     * @param probe 0, or a higher number if another line has that identity too
     */
    public Identity identity(String subscriber, Bng bng, int probe) {
        long hash = 31 * stableHash() + (mac == 0 ? bng.describe().hashCode() : 0);
        int iaid = Math.floorMod(Long.hashCode(hash) + (long) probe, Integer.MAX_VALUE) + 1;
        return new Identity(subscriber, new byte[0], iaid);
    }

    private long stableHash() {
        long hash = mac;
        hash = 31 * hash + agentCircuit;
        hash = 31 * hash + agentRemote;
        hash = 31 * hash + caller;
        hash += 31 * imsi + bearer;
        boolean isIdentified = hash != 0;
        hash = 31 * hash + (agentCircuit == 0 ? portId : 0);
        return 31 * hash + (isIdentified ? 0 : nasPort + endpoint);
    }

    /** Devices ship with equal MAC addresses, so another port means another line unless the access node says otherwise. */
    private boolean differsFrom(AccessLine other) {
        return differ(mac, other.mac)
                || hasOtherAgentIds(other)
                || differ(caller, other.caller)
                || differ(imsi, other.imsi)
                || (differ(portId, other.portId) && !(hasSameDevice(other) && agree(agentCircuit, other.agentCircuit)));
    }

    private boolean hasOtherAgentIds(AccessLine other) {
        return differ(agentCircuit, other.agentCircuit) || differ(agentRemote, other.agentRemote);
    }

    /** True if both components are known and equal. */
    public static boolean agree(long a, long b) {
        return a != 0 && a == b;
    }

    /** True if both components are known and not equal. */
    public static boolean differ(long a, long b) {
        return a != 0 && b != 0 && a != b;
    }

    /** Returns the six octets of the MAC address, or none if it is unknown. */
    public byte[] macOctets() {
        return mac == 0
                ? new byte[0]
                : Arrays.copyOfRange(
                        ByteBuffer.allocate(Long.BYTES).putLong(mac).array(), 2, Long.BYTES);
    }
}
