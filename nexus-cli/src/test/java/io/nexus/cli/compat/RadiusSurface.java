package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.ClassAttribute.Lease;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.LineHashes;
import io.nexus.server.transport.http.json.RadiusJson;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Bng;
import java.net.ProtocolException;
import java.util.List;
import java.util.Locale;

/**
 * Describes the values that outlive an upgrade in a RADIUS session. A lease stores the hashes of its line, which a later
 * packet must yield again, and a BNG repeats the Class that it received at the login. Samples may be added but not changed.
 */
final class RadiusSurface {
    private static final String PACKETS = """
            {"NAS-Identifier":"bng-1","NAS-IP-Address":"192.0.2.1","Acct-Session-Id":"S1","NAS-Port":7}
            {"NAS-IPv6-Address":"2001:DB8:0::1","Calling-Station-Id":"02-AB-00-00-00-01","NAS-Port-Id":"1/1/1:7"}
            {"NAS-Identifier":"Zürich-1","Calling-Station-Id":"441632960001","NAS-Port-Id":"Süd 1/2"}
            {"ADSL-Agent-Circuit-Id":"0x6f6c742d312f37","ADSL-Agent-Remote-Id":"0x00ff10"}
            {"Agent-Circuit-Id":"olt-1/7","Agent-Remote-Id":"home 7","Mac-Addr":"02-ab-00-00-00-02"}
            {"Cisco-AVPair":["client-mac-address=02ab.0000.0003","circuit-id-tag=olt-2/1","remote-id-tag=r3"]}
            {"ERX-Pppoe-Description":"pppoe 02:ab:00:00:00:04","NAS-Port-Id":"ge-1/0/0.1073741901:100"}
            {"ERX-Dhcp-Mac-Addr":"02ab.0000.0005","ERX-Acc-Loop-Remote-Id":{"hex":"720035"}}
            {"Alc-Client-Hardware-Addr":"02:ab:00:00:00:06","NAS-Port-Id":"Uniq-Sess-ID7"}
            {"Huawei-User-Mac":"02ab-0000-0007","Calling-Station-Id":"unknown"}
            {"Calling-Station-Id":"eth1.200:02:ab:00:00:00:08","NAS-Port-Id":"ppp0"}
            {"NAS-Identifier":"LONG","ADSL-Agent-Circuit-Id":"LONG","Acct-Session-Id":"LONG"}
            {"NAS-Identifier":"gateway","NAS-Port":0}
            {"3GPP-IMSI":"001010123456789","Called-Station-Id":"internet.example"}
            {"3GPP-IMSI":"001010123456789","3GPP-NSAPI":"5","Called-Station-Id":"internet.example"}
            {"Calling-Station-Id":"198.51.100.7:4500","Tunnel-Client-Endpoint":"198.51.100.8"}
            {"Calling-Station-Id":"[2001:DB8::7]:4500"}
            {"Tunnel-Client-Endpoint":"198.51.100.8"}
            """;

    private static final List<ClassAttribute> CLASSES = List.of(
            new ClassAttribute(0, List.of(new Lease(1, 0))),
            new ClassAttribute(0x0123_4567_89ab_cdefL, List.of(new Lease(3, 200), new Lease(4, 70_000))),
            new ClassAttribute(-1, List.of(new Lease(Integer.MAX_VALUE, 0xffff_ffffL))));

    private RadiusSurface() {}

    static Surface describe() throws ProtocolException {
        Surface surface = new Surface();
        PACKETS.lines()
                .forEach(json -> addPacket(surface, json, packet(json.replace("LONG", "0123456789".repeat(25)))));
        for (String sample : UdpSamples.ALL) {
            addPacket(surface, "UDP " + sample, new RadiusPacket(UdpSamples.decode(sample), "ann", "", 0));
        }
        for (ClassAttribute attribute : CLASSES) {
            String value = attribute.value();
            surface.add("Class of " + text(attribute) + " is " + value);
            surface.add(
                    "Class " + value + " means " + text(ClassAttribute.in(packet("{\"Class\":\"" + value + "\"}"))));
        }
        return surface;
    }

    private static void addPacket(Surface surface, String sample, RadiusPacket packet) {
        PacketIdentity identity = PacketIdentity.of(packet);
        addIdentity(surface, sample, asStoredAtLevel1(identity, packet));
        addIdentity(surface, sample + " at level 2", identity);
        addIdentity(surface, sample + " at level 3", identity);
    }

    /** The leases of feature level 1 have the hash of a NAS-Port of 0 too, and lack the components that level 2 added. */
    private static PacketIdentity asStoredAtLevel1(PacketIdentity identity, RadiusPacket packet) {
        AccessLine line = identity.line();
        long nasPort = LineHashes.component(packet.text("NAS-Port"));
        return new PacketIdentity(
                identity.bng(),
                new AccessLine(
                        line.mac(),
                        line.agentCircuit(),
                        line.agentRemote(),
                        line.caller(),
                        line.portId(),
                        nasPort,
                        0,
                        0,
                        0),
                identity.mac(),
                identity.attachment(),
                identity.sessionId());
    }

    private static void addIdentity(Surface surface, String sample, PacketIdentity identity) {
        AccessLine line = identity.line();
        surface.add(String.format(
                Locale.ROOT,
                "%s has mac %x circuit %x remote %x caller %x port-id %x nas-port %x",
                sample,
                line.mac(),
                line.agentCircuit(),
                line.agentRemote(),
                line.caller(),
                line.portId(),
                line.nasPort()));
        surface.add(String.format(
                Locale.ROOT,
                "%s has imsi %x bearer %x endpoint %x",
                sample,
                line.imsi(),
                line.bearer(),
                line.endpoint()));
        Bng bng = identity.bng();
        surface.add(sample + " has BNG " + List.of(bng.name(), bng.ipv4(), bng.ipv6()));
        surface.add(
                sample + " has IAID " + line.identity("ann", identity.bng(), 0).iaid());
        surface.add(sample + " has session [" + identity.sessionId() + "]");
        surface.add(sample + " has hash at its BNG " + Long.toHexString(identity.hashAtBng("ann", "S1")));
    }

    private static RadiusPacket packet(String json) {
        return new RadiusPacket(RadiusJson.parseAttributes(json.getBytes(UTF_8)), "ann", "", 0);
    }

    private static String text(ClassAttribute attribute) {
        return "login " + Long.toHexString(attribute.login()) + " with leases "
                + attribute.leases().stream()
                        .map(lease -> lease.instance() + "/" + lease.unit())
                        .toList();
    }
}
