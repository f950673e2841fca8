package io.nexus.server.access;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Extracts the API key from an Authorization header with the Bearer (RFC 6750) or Basic (RFC 7617) scheme. */
public final class AuthorizationHeader {
    private AuthorizationHeader() {}

    /**
     * Returns the key, or null if the header is malformed or uses another scheme. With Basic, the key is the password,
     * or the user name if the password is empty.
     */
    public static @Nullable String key(String header) {
        int space = header.indexOf(' ');
        if (space < 0) {
            return null;
        }
        String scheme = header.substring(0, space);
        String value = header.substring(space + 1).strip();
        if (scheme.equalsIgnoreCase("Bearer")) {
            return value;
        }
        return scheme.equalsIgnoreCase("Basic") ? basicKey(value) : null;
    }

    private static @Nullable String basicKey(String base64) {
        String pair;
        try {
            pair = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return null;
        }
        int colon = pair.indexOf(':');
        if (colon < 0) {
            return null;
        }
        return (colon == pair.length() - 1 ? pair.substring(0, colon) : pair.substring(colon + 1)).strip();
    }
}
