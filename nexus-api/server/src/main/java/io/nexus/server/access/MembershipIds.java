package io.nexus.server.access;

import java.util.regex.Pattern;

/**
 * Keeps the cluster id and the node ids out of the texts that need no credential. Without TLS, the peer and Raft ports
 * recognize a member by these random UUIDs.
 */
public final class MembershipIds {
    private static final Pattern UUID = Pattern.compile("(\\p{XDigit}{8})(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private MembershipIds() {}

    /** Shortens each id to its first eight digits, which are enough for an operator to tell ids apart. */
    public static String abbreviate(String text) {
        return UUID.matcher(text).replaceAll("$1");
    }
}
