package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.server.radius.packet.RestartTime;
import io.nexus.server.transport.http.json.RadiusJson;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.SessionCommand;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** The JSON that FreeRADIUS sends: every accepted packet can be read, and its identity fits into a command. */
final class RadiusJsonFuzzer {
    private static final long NOW_MILLIS = 1_767_323_050_000L;

    static Stream<byte[]> seeds() {
        return Inputs.of("""
{"User-Name": {"type": "string", "value": ["jane@Example.net"]}, "NAS-Identifier": "bng-1",
"NAS-IP-Address": "192.0.2.1", "NAS-IPv6-Address": "2001:db8::1", "NAS-Port-Id": "ge-0/0/1:7",
"NAS-Port": 7, "Calling-Station-Id": "aa-bb-cc-dd-ee-ff", "Acct-Session-Id": {"hex": "00ff"},
"Agent-Circuit-Id": {"type": "octets", "value": "0x6c31"}, "Agent-Remote-Id": "r1"}
""", """
{"Acct-Status-Type": "Accounting-On", "Event-Timestamp": "Jan  2 2026 03:04:05 UTC",
"Acct-Delay-Time": 3, "Acct-Session-Time": 60, "Acct-Input-Gigawords": 1, "Acct-Input-Octets": 2,
"Framed-IP-Address": "10.0.0.1", "Delegated-IPv6-Prefix": ["2001:db8::/56"], "Class": "nx1.AA",
"Cisco-AVPair": ["client-mac-address=aabb.ccdd.eeff", "circuit-id-tag=c1", "parent-session-id=1"]}
""", """
{"Event-Timestamp": 1767323045, "Acct-Delay-Time": 9}
""", """
{"Event-Timestamp": "2026-01-02T03:04:05Z"}
""");
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        RadiusPacket packet;
        try {
            packet = new RadiusPacket(RadiusJson.parseAttributes(input), "", "", NOW_MILLIS / 1_000);
        } catch (ProblemException refused) {
            return;
        }
        PacketIdentity identity = PacketIdentity.of(packet);
        packet.timing(System.currentTimeMillis());
        assertThat(identity.attachment().isPossible()).isTrue();
        Codec.framed(CommandCodec::decode, CommandCodec::encode)
                .check(CommandCodec.encode(new SessionCommand.FindBngs(1, identity.bng())));
        assertThat(RestartTime.of(packet, NOW_MILLIS).millis()).isLessThanOrEqualTo(NOW_MILLIS);
        assertThat(List.of(
                        packet.realm(),
                        packet.parentSessionId(),
                        packet.isServiceSession(),
                        packet.isWholeBngRestart(),
                        packet.octets("Input"),
                        packet.addresses(),
                        ReportedAddresses.of(packet),
                        ClassAttribute.in(packet)))
                .doesNotContainNull();
    }
}
