package io.nexus.cli.command.allocation;

import io.nexus.statemachine.model.TypedAddresses;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subscriber or address that {@code lookup} and {@code explain} ask about. */
final class SubjectOptions {
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}(/[\\d.]+)?");
    /** An IPv6 address has a double colon or eight groups; a MAC has six groups and neither. */
    private static final Pattern IPV6 =
            Pattern.compile("(?i)([0-9a-f:]*::[0-9a-f:.]*|([0-9a-f]{1,4}:){7}[0-9a-f]{1,4})(/\\d+)?");

    @Parameters(paramLabel = "SUBSCRIBER|ADDRESS", description = "Subscriber id, or IPv4 or IPv6 address.")
    String text = "";

    @Option(
            names = "--space",
            paramLabel = "SPACE",
            description = "Address space (VRF) of the address. Default: default.")
    String space = "";

    @Option(
            names = "--by-subscriber",
            description = "Treat the argument as a subscriber id even if it looks like an address.")
    boolean bySubscriber;

    boolean isAddress() {
        return !bySubscriber && looksLikeAddress(text);
    }

    static boolean looksLikeAddress(String text) {
        String address = TypedAddresses.normalize(text);
        return IPV4.matcher(address).matches() || IPV6.matcher(address).matches();
    }

    /** Returns the argument as an address in the API's notation. */
    String address() {
        return TypedAddresses.normalize(text);
    }
}
