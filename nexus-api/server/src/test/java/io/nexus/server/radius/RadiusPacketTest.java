package io.nexus.server.radius;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Ids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The attribute forms of docs/reference/radius-attributes.md. */
class RadiusPacketTest {
    private static final String CIRCUIT = "ADSL-Agent-Circuit-Id";
    private static final String REMOTE = "ADSL-Agent-Remote-Id";
    private static final String SESSION = "Acct-Session-Id";

    private static RadiusPacket packet(String... namesAndValues) {
        Map<String, List<String>> attributes = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            attributes
                    .computeIfAbsent(namesAndValues[i], name -> new ArrayList<>())
                    .add(namesAndValues[i + 1]);
        }
        return new RadiusPacket(attributes, "", "", 0);
    }

    /** One character for each octet, as FreeRADIUS sends strings. */
    private static String escaped(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private static String hex(String text) {
        return "0x" + HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    @Test
    void text_isDecodedAsUtf8_withoutTrailingNuls() {
        RadiusPacket packet = packet(
                "User-Name", escaped("büro€@Köln.example\0"),
                "NAS-Identifier", escaped("Köln-1\0\0"),
                "NAS-Port-Id", escaped("Süd 1/2"),
                "Class", "0x6e7800",
                "Class", "");

        assertThat(packet.subscriber()).isEqualTo("büro€@Köln.example");
        assertThat(packet.realm()).isEqualTo("köln.example");
        assertThat(packet.bngId()).isEqualTo("Köln-1");
        assertThat(packet.circuit()).isEqualTo("Süd 1/2");
        assertThat(packet.values("Class")).containsExactly("0x6e7800");
    }

    @Test
    void textThatIsNotUtf8_losesNoOctet() {
        assertThat(packet("User-Name", "büro").subscriber()).isEqualTo("büro");
        assertThat(packet("User-Name", "b\u0081ro").subscriber()).isEqualTo("0x6281726f");
        assertThat(packet("User-Name", "бюро").subscriber()).isEqualTo("бюро");
    }

    @ParameterizedTest
    @CsvSource({
        "02ABCDEF0102, 02:ab:cd:ef:01:02, ''",
        "02-AB-CD-EF-01-02, 02:ab:cd:ef:01:02, ''",
        "02ab.cdef.0102, 02:ab:cd:ef:01:02, ''",
        "001122334455, 00:11:22:33:44:55, ''",
        "eth1.200:02:ab:cd:ef:01:02, 02:ab:cd:ef:01:02, eth1.200:02:ab:cd:ef:01:02",
        "491701234567, '', 491701234567",
        "017612345678, '', 017612345678",
        "#bng1#E12#100, '', #bng1#E12#100",
        "00:00:00:00:00:00, '', ''",
        "FFFFFFFFFFFF, '', ''",
        "192.0.2.7, '', ''",
        "192.0.2.7:50123, '', ''",
        "[2001:db8::7]:443, '', ''",
        "fd00:1:02:ab:cd:ef:01:02, '', ''",
        "Unknown, '', ''"
    })
    void callingStationId_isAMac_aLineLabel_orNothing(String value, String mac, String callerId) {
        RadiusPacket packet = packet("Calling-Station-Id", value);

        assertThat(packet.mac()).isEqualTo(mac);
        assertThat(packet.callerId()).isEqualTo(callerId);
    }

    @ParameterizedTest
    @CsvSource({
        "Cisco-AVPair, client-mac-address=1012.3456.7890",
        "ERX-Dhcp-Mac-Addr, 1012.3456.7890",
        "ERX-Pppoe-Description, pppoe 10:12:34:56:78:90",
        "Alc-Client-Hardware-Addr, 10:12:34:56:78:90",
        "Huawei-User-Mac, 101234567890",
        "Mac-Addr, 10-12-34-56-78-90"
    })
    void vendorAttributes_supplyTheMac(String name, String value) {
        RadiusPacket packet =
                packet("Calling-Station-Id", "0000.0000.0000", "Cisco-AVPair", "connect-progress=Call Up", name, value);

        assertThat(packet.mac()).isEqualTo("10:12:34:56:78:90");
    }

    @Test
    void binaryCircuitIds_areKeptInHex() {
        assertThat(packet(CIRCUIT, "0x000400640103").circuit()).isEqualTo("0x000400640103");
        assertThat(packet(CIRCUIT, "0x000400640100").circuit()).isEqualTo("0x000400640100");
        assertThat(packet(CIRCUIT, "0x41FE").circuit()).isEqualTo("0x41fe");
        assertThat(packet("NAS-Port-Id", "\0\4\0d\1\0").circuit()).isEqualTo("0x000400640100");
        assertThat(packet(CIRCUIT, hex("olt1 Süd 1/3\0"), "NAS-Port-Id", "ae0").circuit())
                .isEqualTo("olt1 Süd 1/3");
    }

    @Test
    void longCircuitIds_fitTheLimit_andStayDifferent() {
        for (String start : List.of("0x" + "01".repeat(100), hex("ü".repeat(100)), hex("€".repeat(70)))) {
            String one = packet(CIRCUIT, start + "31").circuit();

            assertThat(one)
                    .isNotEqualTo(packet(CIRCUIT, start + "32").circuit())
                    .doesNotContain("\uFFFD");
            assertThat(Ids.attachmentProblem(one, Attachment.CIRCUIT_BYTES_MAX)).isNull();
        }
    }

    @Test
    void agentOptions_areTheSameInEveryVendorsForm() {
        for (RadiusPacket packet : List.of(
                packet(CIRCUIT, hex("eth 1/3"), REMOTE, hex("olt1")),
                packet("Agent-Circuit-Id", hex("eth 1/3"), "Agent-Remote-Id", hex("olt1")),
                packet(CIRCUIT, hex("eth 1/3"), "ERX-Acc-Loop-Remote-Id", "olt1"),
                packet("Cisco-AVPair", "remote-id-tag=olt1", "Cisco-AVPair", "circuit-id-tag=eth 1/3"))) {
            assertThat(packet.agentCircuitId()).isEqualTo("eth 1/3");
            assertThat(packet.agentRemoteId()).isEqualTo("olt1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ppp17, ''",
        "ipoe0, ''",
        "Uniq-Sess-ID42, ''",
        "Virtual-Access2.7, ''",
        "pp0.3221225480, ''",
        "LNS rtr-2#lip-192.0.2.1#rip-192.0.2.2#ltid-1#rtid-2#lsid-3#rsid-4#5, ''",
        "ge-1/0/0.1073741901:100-7, ge-1/0/0:100-7",
        "ae0.demux0.3221225473:100-7, ae0.demux0:100-7",
        "ge-1/0/0.100:100, ge-1/0/0.100:100",
        "1/1/4:50.100, 1/1/4:50.100",
        "pppoe-vlan20, pppoe-vlan20",
        "slot=1;subslot=0;port=2;vlanid=7;, slot=1;subslot=0;port=2;vlanid=7;"
    })
    void portId_dropsWhatChangesOnARedial(String value, String portId) {
        assertThat(packet("NAS-Port-Id", value).portId()).isEqualTo(portId);
    }

    @Test
    void bngIdentifiers_areCanonical_andOfAnyLength() {
        String name = "bng-".repeat(30);
        RadiusPacket packet = packet(
                "NAS-Identifier", name,
                "NAS-IP-Address", "192.0.2.1",
                "NAS-IPv6-Address", "2001:DB8:0::1",
                "Packet-Src-IP-Address", "2001:db8:0:0:0:0:0:2");
        RadiusPacket unspecified = packet("NAS-IP-Address", "0.0.0.0", "NAS-IPv6-Address", "::");

        assertThat(List.of(packet.nasName(), packet.bngId(), packet.nasIpv4(), packet.nasIpv6(), packet.source()))
                .containsExactly(name, "192.0.2.1", "192.0.2.1", "2001:db8::1", "2001:db8::2");
        assertThat(unspecified.nasIpv4() + unspecified.nasIpv6() + unspecified.source())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "F1, Acct-Multi-Session-Id, S1, S1, false",
        "S1, Acct-Multi-Session-Id, S1, '', false",
        "F1, Cisco-AVPair, parent-session-id=S1, S1, true",
        "S1, Cisco-AVPair, parent-session-id=S1, '', false",
        "F1, Cisco-Parent-Session-Id, S1, S1, true",
        "F1, Alc-Sub-Serv-Activate, video, '', true",
        "F1, Attr-26.6527.151, 0x766964656f, '', true",
        "F1, Cisco-Service-Info, Nvideo, '', true",
        "41:42-1790000000, ERX-Service-Session, video, 41, true",
        "jnpr ge-1/0/0.5:5:41:42, ERX-Service-Session, video, jnpr ge-1/0/0.5:5:41, true",
        "jnpr ge-1/0/0.5:5:41, NAS-Port, 5, '', false",
        "S1, Huawei-Service-Info, Nvideo, '', false"
    })
    void relatedSessions_nameTheirParent(String id, String name, String value, String parent, boolean isService) {
        RadiusPacket packet = packet(SESSION, id, name, value);

        assertThat(packet.parentSessionId()).isEqualTo(parent);
        assertThat(packet.isServiceSession()).isEqualTo(isService);
    }

    @Test
    void huaweiServiceWithAParent_isAService() {
        assertThat(packet(SESSION, "F1", "Acct-Multi-Session-Id", "S1", "Huawei-Service-Info", "Nvideo")
                        .isServiceSession())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "1790000000, 1790000000",
        "Sep 21 2026 14:13:20 UTC, 1790000000",
        "Sep 21 2026 17:13:20 +03, 1790000000",
        "Sep 21 2026 19:58:20 +0545, 1790000000",
        "Jan  2 1970 00:00:00 GMT, 86400",
        "Sep 21 2026 14:13:20 CST, 0",
        "yesterday UTC, 0",
        "'', 0"
    })
    void eventTimestamp_isReadOnlyWhereItsZoneIsCertain(String value, long seconds) {
        assertThat(packet("Event-Timestamp", value).eventSeconds()).isEqualTo(seconds);
    }

    @ParameterizedTest
    @CsvSource({
        "NAS-Identifier, bng1, true",
        "ERX-Virtual-Router-Name, default:default, true",
        "Called-Station-Id, 02-00-00-00-00-01, true",
        "ERX-Virtual-Router-Name, default:retail, false",
        "Cisco-AVPair, ip:vrf-id=retail, false",
        "Huawei-VPN-Instance, retail, false",
        "Called-Station-Id, 02-00-00-00-00-01:guests, false"
    })
    void restartOfOneInstance_isNotARestartOfTheBng(String name, String value, boolean isWhole) {
        assertThat(packet(name, value).isWholeBngRestart()).isEqualTo(isWhole);
    }
}
