package io.nexus.cli.profile;

import io.nexus.api.client.node.HostAndPort;
import io.nexus.cli.common.TerminalText;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's address as a user writes it: {@code HOST:PORT}, or a URL without a path.
 *
 * @param scheme in lower case, or empty
 */
public record ServerAddress(String scheme, String hostAndPort) {
    private static final Pattern FORM = Pattern.compile("(?i)(?:(https?|grpcs?)://)?([^/?#@]*)/?");

    /** Parses either form, and throws {@link IllegalArgumentException} for any other text. */
    public static ServerAddress parse(String text) {
        Matcher url = FORM.matcher(text.strip());
        if (!url.matches()) {
            // A URL may contain a password.
            throw new IllegalArgumentException(TerminalText.quote(text.replaceFirst("[^/]*@", "...@"))
                    + " is not a gRPC address. Write HOST:PORT, or an http, https, grpc or grpcs URL without a user"
                    + " or a path.");
        }
        String scheme = url.group(1) == null ? "" : url.group(1).toLowerCase(Locale.ROOT);
        if (!scheme.isEmpty() && !url.group(2).matches(".*:[^\\]]+")) {
            throw new IllegalArgumentException(TerminalText.quote(text)
                    + " has no port. Give the node's gRPC address, whose port is 9000 by default.");
        }
        return new ServerAddress(scheme, HostAndPort.parse(url.group(2)).toString());
    }

    /** Returns true if the scheme demands TLS. No scheme turns TLS off. */
    public boolean requiresTls() {
        return scheme.equals("https") || scheme.equals("grpcs");
    }

    @Override
    public String toString() {
        return scheme.isEmpty() ? hostAndPort : scheme + "://" + hostAndPort;
    }
}
