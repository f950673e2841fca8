package io.nexus.cli.common;

/** Classifies the {@code host:port} addresses of nodes without resolving them. */
public final class ServerAddresses {
    private ServerAddresses() {}

    public static boolean isLoopback(String address) {
        return address.matches("(127(\\.\\d+){3}|localhost|\\[::1]|\\[(0:){7}1]):\\d+");
    }
}
