package io.nexus.server.simulation;

import java.util.List;

/**
 * How one BNG is configured.
 *
 * @param sessionIdInLogin the Access-Request carries the Acct-Session-Id of the first accounting session
 * @param circuitId packets carry the access node's ADSL-Agent-Circuit-Id
 * @param ownIntervalSeconds overrides Acct-Interim-Interval; 0 for none
 * @param reusesSessionIds a new session may get the id of one that has ended
 * @param restartsSessionIds the session ids begin at the same value after every reboot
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
        NasPort nasPort,
        boolean accountingOn,
        int ownIntervalSeconds,
        boolean reusesSessionIds,
        boolean restartsSessionIds) {

    /** What NAS-Port names. */
    enum NasPort {
        LINE,
        /** The PPP interface, whose number the next connection of any line may reuse. */
        CONNECTION,
        ALWAYS_ZERO,
        ALWAYS_ONE,
        MISSING
    }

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

    /** Draws a BNG of the run's {@link Population}. */
    static BngProfile random(Run run) {
        if (run.model().has(Hazard.DHCP_SERVERS)) {
            return dhcpServer(run);
        }
        BngProfile drawn = any(run);
        return switch (run.population()) {
            case IDENTIFIED ->
                drawn.vendor.showsMac(false) || drawn.vendor == Vendor.L2TP_LNS ? drawn.asRecommended() : random(run);
            case ORDINARY -> drawn.vendor.showsMac(run.isp().releasedConfiguration()) ? drawn : random(run);
            case AMBIGUOUS -> drawn;
        };
    }

    private BngProfile asRecommended() {
        return new BngProfile(
                vendor,
                sessions,
                Addresses.ALL,
                userName,
                /* sessionIdInLogin= */ true,
                /* echoesClass= */ true,
                /* delayTime= */ true,
                eventTimestamp,
                /* circuitId= */ true,
                nasPort,
                accountingOn,
                ownIntervalSeconds,
                /* reusesSessionIds= */ false,
                /* restartsSessionIds= */ false);
    }

    private static BngProfile any(Run run) {
        RandomStream random = run.setupRandom();
        if (run.model().hasFailovers() && random.chance(0.7)) {
            return withUnnamedPrefix(run);
        }
        boolean isPoor = run.meets(random, Hazard.POOR_IDENTITIES, 0.75);
        Vendor vendor = isPoor ? random.oneOf(Vendor.POOR) : wirelineVendor(run);
        Sessions sessions = isPoor || run.meets(random, Hazard.REUSED_SESSION_IDS, 0.6)
                ? Sessions.SINGLE
                : random.oneOf(List.of(Sessions.values()));
        UserName userName = random.chance(0.6) ? UserName.AS_LOGIN : random.oneOf(List.of(UserName.values()));
        boolean echoesClass = random.chance(0.5);
        List<Addresses> addresses = echoesClass || (userName == UserName.AS_LOGIN && !isPoor)
                ? List.of(Addresses.values())
                : List.of(Addresses.ALL, Addresses.IPV4_ONLY);
        return new BngProfile(
                vendor,
                sessions == Sessions.SERVICES && !vendor.hasServiceSessions() ? Sessions.SINGLE : sessions,
                random.chance(0.4) ? Addresses.ALL : random.oneOf(addresses),
                userName,
                random.chance(0.5),
                echoesClass,
                random.chance(0.6),
                random.chance(0.5),
                random.chance(0.4) && (!isPoor || vendor == Vendor.L2TP_LNS),
                nasPort(run, vendor),
                random.chance(0.8),
                run.meets(random, Hazard.OWN_INTERVALS, 0.7) ? random.oneOf(List.of(30, 150, 200, 330)) : 0,
                sessions == Sessions.SINGLE && run.model().has(Hazard.REUSED_SESSION_IDS),
                vendor.restartsSessionIds);
    }

    private static BngProfile dhcpServer(Run run) {
        RandomStream random = run.setupRandom();
        Vendor vendor = random.chance(0.7) ? Vendor.ROUTEROS_DHCP : Vendor.ROUTEROS_DHCP_WITH_MAC;
        return new BngProfile(
                vendor,
                Sessions.SINGLE,
                random.oneOf(List.of(Addresses.ALL, Addresses.IPV4_ONLY)),
                UserName.AS_LOGIN,
                /* sessionIdInLogin= */ false,
                /* echoesClass= */ random.chance(0.5),
                /* delayTime= */ true,
                /* eventTimestamp= */ random.chance(0.5),
                /* circuitId= */ random.chance(0.2),
                random.oneOf(List.of(NasPort.LINE, NasPort.CONNECTION)),
                /* accountingOn= */ random.chance(0.8),
                run.meets(random, Hazard.OWN_INTERVALS, 0.7) ? random.oneOf(List.of(30, 150, 200, 330)) : 0,
                /* reusesSessionIds= */ false,
                vendor.restartsSessionIds);
    }

    /** Only the user name leads the Start of this BNG's IPv6 session to its leases. */
    private static BngProfile withUnnamedPrefix(Run run) {
        RandomStream random = run.setupRandom();
        Vendor vendor = wirelineVendor(run);
        return new BngProfile(
                vendor,
                Sessions.PER_FAMILY,
                Addresses.IPV4_ONLY,
                UserName.AS_LOGIN,
                /* sessionIdInLogin= */ random.chance(0.2),
                /* echoesClass= */ false,
                /* delayTime= */ random.chance(0.6),
                /* eventTimestamp= */ random.chance(0.5),
                /* circuitId= */ random.chance(0.4),
                nasPort(run, vendor),
                /* accountingOn= */ true,
                /* ownIntervalSeconds= */ 0,
                /* reusesSessionIds= */ false,
                vendor.restartsSessionIds);
    }

    private static Vendor wirelineVendor(Run run) {
        RandomStream random = run.setupRandom();
        return run.meets(random, Hazard.SR_OS_ACCOUNTING, 0.7) ? Vendor.SR_OS : random.oneOf(Vendor.WIRELINE);
    }

    private static NasPort nasPort(Run run, Vendor vendor) {
        RandomStream random = run.setupRandom();
        if (vendor == Vendor.OCSERV || vendor == Vendor.PORTLESS_PPPOE) {
            return NasPort.MISSING;
        }
        if (run.meets(random, Hazard.POOR_IDENTITIES, 0.5)) {
            return random.oneOf(List.of(NasPort.ALWAYS_ZERO, NasPort.ALWAYS_ONE, NasPort.MISSING));
        }
        return vendor.portId == Vendor.PortId.PER_LINE && random.chance(0.5) ? NasPort.LINE : NasPort.CONNECTION;
    }

    /** True if two sessions of one connection may report the same address in turns, as two devices with one MAC address do. */
    boolean looksLikeTwins() {
        return sessions == Sessions.PER_FAMILY && userName != UserName.AS_LOGIN && !echoesClass;
    }

    /** True if the packets tell apart two lines whose devices have the same MAC address. */
    boolean identifiesLines() {
        return circuitId
                || vendor.portId == Vendor.PortId.PER_LINE
                || (!vendor.showsMac(false) && !namesAddressInLogin());
    }

    /** True if an Access-Request may have a Framed-IP-Address. */
    boolean namesAddressInLogin() {
        return Vendor.DHCP.contains(vendor);
    }
}
