package io.nexus.cli.bench.rivals.login;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/** A subscriber with one PPPoE line. All its identifiers derive from its number, and a redial has another session id. */
record PppoeSubscriber(int number, String pool, boolean isRedial) {
    private static final int BNGS = 16;
    /** 192.0.2.1, from the range for documentation. It appears only in attributes. */
    private static final long FIRST_BNG_ADDRESS = 0xC0000201L;

    String userName() {
        return "user" + number + "@isp.example";
    }

    String sessionId() {
        return HexFormat.of().toHexDigits(isRedial ? ~number : number);
    }

    String macAddress() {
        return HexFormat.ofDelimiter(":")
                .formatHex(ByteBuffer.allocate(6)
                        .putShort((short) 0x0200)
                        .putInt(number)
                        .array());
    }

    String bngName() {
        return "bng" + number % BNGS;
    }

    long bngAddress() {
        return FIRST_BNG_ADDRESS + number % BNGS;
    }

    String portId() {
        return "ae0:" + number / 4_000 + "-" + number % 4_000;
    }
}
