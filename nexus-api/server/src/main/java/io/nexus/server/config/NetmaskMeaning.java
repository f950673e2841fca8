package io.nexus.server.config;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a Framed-IP-Netmask in an Access-Accept means to the BNG. */
public enum NetmaskMeaning {
    /** A mask of /24 or shorter is a subnet's, because billing systems send it by habit. A longer one routes a block. */
    AUTO,
    /** The subscriber uses only its address. */
    SUBNET,
    /** The BNG routes the whole block to the subscriber (RFC 2865, section 5.9). */
    ROUTE;

    private static final int SUBNET_LENGTH_MAX = 24;

    /** Parses {@code auto}, {@code subnet} or {@code route}. */
    public static Optional<NetmaskMeaning> parse(String text) {
        return Stream.of(values())
                .filter(meaning -> meaning.name().equalsIgnoreCase(text))
                .findFirst();
    }

    /** Returns whether a mask of this prefix length routes a block. */
    public boolean routes(int length) {
        return this == ROUTE || (this == AUTO && length > SUBNET_LENGTH_MAX);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
