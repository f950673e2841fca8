package io.nexus.cli.bench.rivals.login;

/** The two UDP ports of a RADIUS server on loopback. */
public record RadiusPorts(int authentication, int accounting) {
    static RadiusPorts startingAt(int port) {
        return new RadiusPorts(port, port + 1);
    }
}
