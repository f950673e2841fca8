package io.nexus.api.transport.radius.simulation;

import java.util.List;

/**
 * How one BNG is configured.
 *
 * @param sessionIdInLogin the Access-Request carries the Acct-Session-Id of the first accounting session
 * @param circuitId packets carry the access node's ADSL-Agent-Circuit-Id
 * @param stableNasPort false: every connection has another NAS-Port
 */
record BngProfile(
        Vendor vendor,
        Sessions sessions,
        Addresses addresses,
        UserName userName,
        boolean sessionIdInLogin,
        boolean echoesClass,
        boolean delayTime,
        boolean eventTimestamp,
        boolean circuitId,
        boolean stableNasPort,
        boolean accountingOn) {

    /** The accounting sessions of one connection. */
    enum Sessions {
        SINGLE,
        /** A parent session, and service sessions that start and stop under it. */
        SERVICES,
        /** One session per address family; each names its own address and may stop and start again. */
        PER_FAMILY,
        /** One session per link of a bundle, related by Acct-Multi-Session-Id (RFC 2866, sections 5.11 and 5.12). */
        MULTILINK
    }

    /** The addresses that reports name. */
    enum Addresses {
        ALL,
        IPV4_ONLY,
        /** The Start is sent before IPCP and DHCPv6, and the Stop after them. */
        INTERIM_ONLY,
        NONE
    }

    /** The User-Name of reports. */
    enum UserName {
        AS_LOGIN,
        WITHOUT_REALM,
        /** One name for all subscribers, such as that of a wholesale customer. */
        REPLACED,
        MISSING
    }

    static BngProfile random(EventLoop loop) {
        Vendor vendor = loop.oneOf(List.of(Vendor.values()));
        Sessions sessions = loop.oneOf(List.of(Sessions.values()));
        UserName userName = loop.chance(0.6) ? UserName.AS_LOGIN : loop.oneOf(List.of(UserName.values()));
        boolean echoesClass = loop.chance(0.5);
        List<Addresses> addresses = echoesClass || userName == UserName.AS_LOGIN
                ? List.of(Addresses.values())
                : List.of(Addresses.ALL, Addresses.IPV4_ONLY);
        return new BngProfile(
                vendor,
                sessions == Sessions.SERVICES && !vendor.hasServiceSessions() ? Sessions.SINGLE : sessions,
                loop.chance(0.4) ? Addresses.ALL : loop.oneOf(addresses),
                userName,
                loop.chance(0.5),
                echoesClass,
                loop.chance(0.6),
                loop.chance(0.5),
                loop.chance(0.4),
                vendor.portId == Vendor.PortId.PER_LINE && loop.chance(0.5),
                loop.chance(0.8));
    }

    /** True if the packets tell apart two lines whose devices have the same MAC address. */
    boolean identifiesLines() {
        return circuitId || vendor.portId == Vendor.PortId.PER_LINE;
    }

    /** True if a redial can be told from a login of an identical device on another line. */
    boolean identifiesRedials(boolean releasedConfiguration) {
        boolean showsDevice = vendor != Vendor.CISCO || !releasedConfiguration;
        return circuitId || stableNasPort || (showsDevice && vendor.portId != Vendor.PortId.PER_CONNECTION);
    }
}
