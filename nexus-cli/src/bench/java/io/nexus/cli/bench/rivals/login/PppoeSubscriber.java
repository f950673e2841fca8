package io.nexus.cli.bench.rivals.login;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * A subscriber with one PPPoE line, whose identifiers derive from its number.
 *
 * @param bng the number of its BNG, from 0 to 253
 * @param redials the number of its earlier sessions, which makes the session id unique
 */
public record PppoeSubscriber(int number, String pool, int bng, int redials) {
    private static final int BNGS = 16;
    /** 192.0.2.1, from the range for documentation. It appears only in attributes. */
    private static final long FIRST_BNG_ADDRESS = 0xC0000201L;

    /** Stripes the subscribers over a fixed number of BNGs. */
    PppoeSubscriber(int number, String pool, boolean isRedial) {
        this(number, pool, number % BNGS, isRedial ? 1 : 0);
    }

    public PppoeSubscriber redialing() {
        return new PppoeSubscriber(number, pool, bng, redials + 1);
    }

    public String userName() {
        return "user" + number + "@isp.example";
    }

    String sessionId() {
        return HexFormat.of().toHexDigits(number) + (redials == 0 ? "" : "-" + redials);
    }

    String macAddress() {
        return HexFormat.ofDelimiter(":")
                .formatHex(ByteBuffer.allocate(6)
                        .putShort((short) 0x0200)
                        .putInt(number)
                        .array());
    }

    String bngName() {
        return "bng" + bng;
    }

    long bngAddress() {
        return FIRST_BNG_ADDRESS + bng;
    }

    String portId() {
        return "ae0:" + number / 4_000 + "-" + number % 4_000;
    }
}
