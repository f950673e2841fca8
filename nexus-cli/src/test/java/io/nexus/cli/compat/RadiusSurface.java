package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.api.service.radius.packet.ClassAttribute;
import io.nexus.api.service.radius.packet.ClassAttribute.Lease;
import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.transport.http.json.RadiusJson;
import io.nexus.statemachine.model.AccessLine;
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
            """;

    private static final List<ClassAttribute> CLASSES = List.of(
            new ClassAttribute(0, List.of(new Lease(1, 0))),
            new ClassAttribute(0x0123_4567_89ab_cdefL, List.of(new Lease(3, 200), new Lease(4, 70_000))),
            new ClassAttribute(-1, List.of(new Lease(Integer.MAX_VALUE, 0xffff_ffffL))));

    private RadiusSurface() {}

    static Surface describe() {
        Surface surface = new Surface();
        PACKETS.lines().forEach(json -> addPacket(surface, json));
        for (ClassAttribute attribute : CLASSES) {
            String value = attribute.value();
            surface.add("Class of " + text(attribute) + " is " + value);
            surface.add(
                    "Class " + value + " means " + text(ClassAttribute.in(packet("{\"Class\":\"" + value + "\"}"))));
        }
        return surface;
    }

    private static void addPacket(Surface surface, String json) {
        PacketIdentity identity = PacketIdentity.of(packet(json.replace("LONG", "0123456789".repeat(25))));
        AccessLine line = identity.line();
        surface.add(String.format(
                Locale.ROOT,
                "%s has mac %x circuit %x remote %x caller %x port-id %x nas-port %x",
                json,
                line.mac(),
                line.agentCircuit(),
                line.agentRemote(),
                line.caller(),
                line.portId(),
                line.nasPort()));
        surface.add(
                json + " has IAID " + line.identity("ann", identity.bng(), 0).iaid());
        surface.add(json + " has session [" + identity.sessionId() + "]");
        surface.add(json + " has hash at its BNG " + Long.toHexString(identity.hashAtBng("ann", "S1")));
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
