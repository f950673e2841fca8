package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.RouteAttributes;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RouteAttributesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.8/29 0.0.0.0 1              | 192.0.2.8/29
            192.0.2.9/29                        | 192.0.2.8/29
            192.0.2.8/255.255.255.248 10.0.0.1  | 192.0.2.8/29
            192.0.2.8  255.255.255.248 10.0.0.1 | 192.0.2.8/29
            192.0.2.0 0.0.0.0 1                 | 192.0.2.0/24
            172.16.0.0 192.0.0.0                | 172.16.0.0/16
            10.0.0.0                            | 10.0.0.0/8
            10.0.0.5 10.0.0.1 1                 | 10.0.0.5/32
            2001:DB8::/48 :: 1,192.0.2.0/25     | 2001:db8::/48 192.0.2.0/25
            0.0.0.0/0,::/0,0.0.0.0 0.0.0.0      | ''
            192.0.2.0/33,192.0.2.0/,x,,/24      | ''
            """)
    void destinations(String routes, String expected) {
        RadiusPacket packet = new RadiusPacket(Map.of("reply:Framed-Route", List.of(routes)), "", "", 0);

        assertThat(RouteAttributes.destinations(packet, "reply:").stream()
                        .map(Prefix::toString)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }
}
