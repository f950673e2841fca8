package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** Plays DHCPv4 clients behind a relay agent on loopback (RFC 2131), which needs no privileges. */
final class DhcpRelay implements AutoCloseable {
    private static final int DISCOVER = 1;
    private static final int REQUEST = 3;
    private static final int RELEASE = 7;
    private static final int OPTION_REQUESTED_ADDRESS = 50;
    private static final int OPTION_MESSAGE_TYPE = 53;
    private static final int OPTION_SERVER_ID = 54;
    private static final int OPTION_END = 255;
    private static final int MAGIC_COOKIE = 0x63825363;
    private static final int CLIENT_ADDRESS_OFFSET = 12;
    private static final int YOUR_ADDRESS_OFFSET = 16;
    private static final int RELAY_ADDRESS_OFFSET = 24;
    private static final int COOKIE_OFFSET = 236;
    private static final int PACKET_BYTES = 576;
    private static final byte[] NO_ADDRESS = new byte[4];
    private static final byte[] LOOPBACK = {127, 0, 0, 1};

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getByAddress(LOOPBACK));
    private final int serverPort;
    private int transaction;

    DhcpRelay() throws IOException {
        socket.setSoTimeout(20_000);
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getByAddress(LOOPBACK))) {
            serverPort = free.getLocalPort();
        }
    }

    int port() {
        return socket.getLocalPort();
    }

    int serverPort() {
        return serverPort;
    }

    /** Runs a DHCPDISCOVER and DHCPREQUEST exchange, and returns the address. */
    String acquire(String mac) throws IOException {
        send(DISCOVER, mac, NO_ADDRESS, NO_ADDRESS);
        send(REQUEST, mac, NO_ADDRESS, receiveAddress());
        return InetAddress.getByAddress(receiveAddress()).getHostAddress();
    }

    void renew(String mac, String address) throws IOException {
        send(REQUEST, mac, octets(address), NO_ADDRESS);
        assertThat(receiveAddress()).isEqualTo(octets(address));
    }

    /** The server does not respond. */
    void release(String mac, String address) throws IOException {
        send(RELEASE, mac, octets(address), NO_ADDRESS);
    }

    private void send(int type, String mac, byte[] current, byte[] requested) throws IOException {
        ByteBuffer packet = ByteBuffer.allocate(PACKET_BYTES);
        packet.put(new byte[] {1, 1, 6, 1}).putInt(++transaction); // BOOTREQUEST, Ethernet, six octets, one hop
        packet.position(CLIENT_ADDRESS_OFFSET).put(current);
        packet.position(RELAY_ADDRESS_OFFSET)
                .put(LOOPBACK)
                .put(HexFormat.ofDelimiter(":").parseHex(mac));
        packet.position(COOKIE_OFFSET).putInt(MAGIC_COOKIE);
        putOption(packet, OPTION_MESSAGE_TYPE, new byte[] {(byte) type});
        boolean isSelecting = !Arrays.equals(requested, NO_ADDRESS);
        if (isSelecting) {
            putOption(packet, OPTION_REQUESTED_ADDRESS, requested);
        }
        if (isSelecting || type == RELEASE) {
            putOption(packet, OPTION_SERVER_ID, LOOPBACK);
        }
        packet.put((byte) OPTION_END);
        socket.send(new DatagramPacket(packet.array(), PACKET_BYTES, InetAddress.getByAddress(LOOPBACK), serverPort));
    }

    private static void putOption(ByteBuffer packet, int code, byte[] value) {
        packet.put((byte) code).put((byte) value.length).put(value);
    }

    private byte[] receiveAddress() throws IOException {
        byte[] reply = new byte[PACKET_BYTES];
        socket.receive(new DatagramPacket(reply, reply.length));
        byte[] address = Arrays.copyOfRange(reply, YOUR_ADDRESS_OFFSET, YOUR_ADDRESS_OFFSET + NO_ADDRESS.length);
        assertThat(address)
                .as("the address in the reply, which a DHCPNAK lacks")
                .isNotEqualTo(NO_ADDRESS);
        return address;
    }

    private static byte[] octets(String address) throws IOException {
        return InetAddress.getByName(address).getAddress();
    }

    @Override
    public void close() {
        socket.close();
    }
}
