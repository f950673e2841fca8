package io.nexus.statemachine.model;

/** Compares the user names of RADIUS sessions. */
public final class UserNames {
    private UserNames() {}

    /** True if a RADIUS server may have rewritten one name into the other, or the report has none. */
    public static boolean areRelated(String holder, String reported) {
        return reported.isEmpty()
                || holder.equalsIgnoreCase(reported)
                || withoutRealm(holder).equalsIgnoreCase(reported)
                || withoutRealm(reported).equalsIgnoreCase(holder);
    }

    private static String withoutRealm(String name) {
        int at = name.lastIndexOf('@');
        return at > 0 ? name.substring(0, at) : name.substring(name.indexOf('\\') + 1);
    }
}
