package io.nexus.server.access;

import java.util.Locale;

/** The HTTP headers and gRPC metadata entries that carry credentials. */
public enum CredentialHeader {
    AUTHORIZATION,
    X_API_KEY,
    X_DEVICE_ID,
    X_DEVICE_TIMESTAMP,
    X_DEVICE_SIGNATURE;

    private final String headerName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    public String headerName() {
        return headerName;
    }
}
