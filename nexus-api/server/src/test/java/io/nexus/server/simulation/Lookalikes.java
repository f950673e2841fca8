package io.nexus.server.simulation;

/** Says when the login of a second line of a user name is what the first line would send to redial. */
record Lookalikes(Isp isp, HeardBngs heard) {
    /** True if no server can tell the login from a redial of the connection's line, so that it may get that address. */
    boolean areIndistinguishable(AccessLine line, Login login, Connection earlier) {
        AccessLine other = earlier.line();
        boolean isStatic = line.staticAddress() != null || other.staticAddress() != null;
        return other.user().equals(line.user())
                && (hasMovedFromSilentBng(login, earlier)
                        || looksRetransmitted(login, earlier)
                        || (isStatic && isLikelyRedial(login, earlier)));
    }

    private boolean hasMovedFromSilentBng(Login login, Connection earlier) {
        return login.visible().mayHaveMovedFrom(earlier.login().visible())
                && !heard.isRegularSince(earlier.bng(), login.sentMillis());
    }

    /** The released configuration passes on no Request Authenticator. */
    private boolean looksRetransmitted(Login login, Connection earlier) {
        return isp.releasedConfiguration()
                && login.visible().equals(earlier.login().visible())
                && !earlier.wasAcknowledgedBefore(login.sentMillis());
    }

    /** A server that refused such a login would lock out subscribers who redial. */
    private static boolean isLikelyRedial(Login login, Connection earlier) {
        VisibleLine now = login.visible();
        VisibleLine before = earlier.login().visible();
        boolean seemsUnstarted = !earlier.wasAcknowledgedBefore(login.sentMillis()) && !now.hasOtherCircuit(before);
        return now.isLikelySame(before) || now.mayHaveMovedFrom(before) || seemsUnstarted;
    }
}
