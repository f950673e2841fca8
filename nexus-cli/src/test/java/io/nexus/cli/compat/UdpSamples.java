package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * RADIUS datagrams for {@link RadiusSurface}. A sample names its attributes by number, so that it does not depend on
 * {@link AttributeDictionary}. For example, {@code 5=0x00000007|3561.1=olt} is NAS-Port 7 and attribute 1 of vendor 3561.
 */
final class UdpSamples {
    static final List<String> ALL = """
            32=bng-1|4=0xc0000201|44=S1|5=0x00000007
            32=gateway|5=0x00000000
            5=0xfffffffe|44=0x00ff8041|87=0x706f727400|31=a"b\\c
            95=0x20010db8000000000000000000000001|31=02-AB-00-00-00-01|87=1/1/1:7
            32=Zürich-1|31=441632960001|87=Süd 1/2
            32=0x5afc72696368|87=0x53fc640931
            3561.1=olt-1/7|3561.2=0x00ff10
            2352.97=olt-1/7|2352.96=home 7|2352.145=02-ab-00-00-00-02
            9.1=client-mac-address=02ab.0000.0003|9.1=circuit-id-tag=olt-2/1|9.1=remote-id-tag=r3
            4874.24=pppoe 02:ab:00:00:00:04|87=ge-1/0/0.1073741901:100
            4874.56=02ab.0000.0005|4874.182=0x720035
            6527.27=02:ab:00:00:00:06|87=Uniq-Sess-ID7
            2011.153=02ab-0000-0007|31=unknown
            10415.1=001010123456789|10415.10=5|30=internet.example|31=441632960002
            31=198.51.100.7:4500
            66=198.51.100.8
            66=0x013139382e35312e3130302e38
            """.lines().toList();

    private UdpSamples() {}

    /** Returns the names and values that the RADIUS endpoint reads from the sample's datagram. */
    static Map<String, List<String>> decode(String sample) throws ProtocolException {
        List<Attribute> attributes =
                Stream.of(sample.split("\\|", -1)).map(UdpSamples::attribute).toList();
        byte[] datagram = new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, attributes).encode();
        return AttributeDictionary.decode(
                RadiusMessage.parse(datagram, datagram.length).attributes());
    }

    private static Attribute attribute(String text) {
        String[] pair = text.split("=", 2);
        String[] numbers = pair[0].split("\\.", 2);
        byte[] value =
                pair[1].startsWith("0x") ? HexFormat.of().parseHex(pair[1].substring(2)) : pair[1].getBytes(UTF_8);
        Attribute attribute = new Attribute(Integer.parseInt(numbers[numbers.length - 1]), value);
        if (numbers.length == 1) {
            return attribute;
        }
        ByteBuffer wrapped = ByteBuffer.allocate(Integer.BYTES + attribute.size())
                .putInt(Integer.parseInt(numbers[0]))
                .put((byte) attribute.type())
                .put((byte) attribute.size())
                .put(value);
        return new Attribute(Attribute.VENDOR_SPECIFIC, wrapped.array());
    }
}
