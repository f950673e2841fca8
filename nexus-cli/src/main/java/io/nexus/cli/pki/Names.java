package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.membership.PeerAddresses;
import java.util.Locale;
import java.util.regex.Pattern;

/** Validates the names and hosts that go into certificates and file names. */
final class Names {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern RESERVED = Pattern.compile("(?i)admin|issued|.*\\.(crt|key|pem|new)");
    static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    /** The last label is not a number, so that a mistyped IPv4 address is not taken for a name. */
    private static final Pattern DNS_NAME = Pattern.compile("(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final int HOST_LENGTH_MAX = 253;

    private Names() {}

    /** Checks the name of a node or client, which is also the name of its directory. */
    static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The name '" + name + "' is invalid. Use at most 64 letters, digits, dots, hyphens and"
                            + " underscores, and start with a letter or digit.");
        }
        if (RESERVED.matcher(name).matches()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The name '" + name + "' is reserved for a file of the cluster's directory. Choose another.");
        }
        return name;
    }

    /** Returns the DNS name or IP address in lower case and without brackets. */
    static String requireHost(String text) {
        String host = text.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*:.*)]$", "$1");
        if (!isHost(host)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The host '" + text + "' is invalid. Give a DNS name of letters, digits and hyphens, an IPv4"
                            + " address or an IPv6 address.");
        }
        if (host.equals("0.0.0.0") || canonical(host).equals(canonical("::"))) {
            throw new CommandException(
                    ExitCode.USAGE, "The host '" + text + "' is a wildcard. Give the address that others connect to.");
        }
        return host;
    }

    /** Like {@link #requireHost}, but also accepts a wildcard name such as {@code *.example.net}. */
    static String requireAlternativeName(String text) {
        String domain = text.startsWith("*.") ? text.substring(2).toLowerCase(Locale.ROOT) : "";
        return isDnsName(domain) ? "*." + domain : requireHost(text);
    }

    /** Returns a text that is equal for all spellings of a valid host. */
    static String canonical(String host) {
        if (host.equalsIgnoreCase("localhost")) {
            return "127.0.0.1";
        }
        return host.contains(":") ? PeerAddresses.normal("[" + host + "]") : host.toLowerCase(Locale.ROOT);
    }

    static boolean isLoopback(String host) {
        String canonical = canonical(host);
        return (canonical.startsWith("127.") && IPV4.matcher(canonical).matches())
                || canonical.equals(canonical("::1"));
    }

    private static boolean isHost(String host) {
        if (!host.contains(":")) {
            return IPV4.matcher(host).matches() || isDnsName(host);
        }
        try {
            return !canonical(host).isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isDnsName(String host) {
        return host.length() <= HOST_LENGTH_MAX && DNS_NAME.matcher(host).matches();
    }
}
