package io.nexus.api.service.read;

import java.util.Locale;

public enum ReplicaRole {
    OWNER,
    MEMBER,
    FOLLOWER,
    /** Of the records, which every node writes. */
    REPLICA;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** As answers say it. */
    public String text() {
        return text;
    }
}
