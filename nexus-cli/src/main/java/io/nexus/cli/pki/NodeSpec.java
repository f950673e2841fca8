package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.server.config.HostPort;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name and address of a node.
 *
 * @param name the name of the node's directory
 * @param hasPeerId true if the name is also the member's name; otherwise the member is named after its address
 * @param port the first of four consecutive ports, or {@link #ANY_PORT}
 */
public record NodeSpec(String name, boolean hasPeerId, String host, int port) {
    static final int ANY_PORT = 0;
    static final int DEFAULT_PORT = 9000;

    private static final int PORT_COUNT = 4;
    private static final int PORT_MAX = 65_536 - PORT_COUNT;
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([^:]*)");

    /** Parses {@code [NAME=]HOST[:PORT]}. An IPv6 address with a port needs brackets. */
    public static NodeSpec parse(String text) {
        int equals = text.indexOf('=');
        String address = text.substring(equals + 1);
        Matcher withPort = WITH_PORT.matcher(address);
        boolean hasPort = withPort.matches();
        String host = Names.requireHost(hasPort ? withPort.group(1) : address);
        int port = hasPort ? parsePort(withPort.group(2), text) : ANY_PORT;
        if (equals >= 0) {
            return new NodeSpec(Names.requireName(text.substring(0, equals)), true, host, port);
        }
        int fixedPort = hasPort ? port : DEFAULT_PORT;
        return new NodeSpec(host.replace(':', '_') + "_" + fixedPort, false, host, fixedPort);
    }

    private static int parsePort(String digits, String node) {
        int port = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The port of '" + node + "' must be a number from 1 to " + PORT_MAX
                            + ". It is the first of four consecutive ports.");
        }
        return port;
    }

    NodeSpec withPort(int otherPort) {
        return new NodeSpec(name, hasPeerId, host, otherPort);
    }

    public HostPort grpc() {
        return new HostPort(host, port);
    }

    public HostPort peer() {
        return new HostPort(host, port + 2);
    }

    public boolean isLoopback() {
        return Names.isLoopback(host);
    }

    public boolean sharesHostWith(NodeSpec other) {
        return Names.canonical(host).equals(Names.canonical(other.host));
    }

    boolean sharesPortWith(NodeSpec other) {
        return sharesHostWith(other) && Math.abs(port - other.port) < PORT_COUNT;
    }
}
