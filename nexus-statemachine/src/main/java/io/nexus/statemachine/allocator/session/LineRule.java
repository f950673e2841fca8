package io.nexus.statemachine.allocator.session;

/** Why a login is, or is not, on the line that uses a lease. {@link LineMatcher} tries the rules in this order. */
public enum LineRule {
    /** No session uses the lease, so any line of the user name may take it. */
    UNUSED(Verdict.VACANT),
    /** An imported lease records the login's device, circuit or BNG. */
    IMPORTED_SAME_LINE(Verdict.PROVEN),
    /** An imported lease records another device, circuit or BNG. */
    IMPORTED_OTHER_LINE(Verdict.OTHER),
    /** The circuit ids differ. */
    OTHER_CIRCUIT(Verdict.OTHER),
    /** The BNG authenticates a live session again under its Acct-Session-Id (RFC 2866, section 5.5). */
    SAME_SESSION_ID(Verdict.PROVEN),
    /** A request without a session id names the address of a live session at its BNG, and no attribute of the line differs. Needs feature level 5. From level 6 on, NAS-Port may differ if Calling-Station-Id is the same. */
    SAME_ADDRESS(Verdict.PROVEN),
    /** A request without a session id repeats an earlier one. */
    RETRANSMISSION(Verdict.PROVEN),
    /** The circuit id is the same, and it holds at every BNG (RFC 4679, section 3.3.1). */
    SAME_CIRCUIT(Verdict.PROVEN),
    /** The IMSI and the bearer are the same, of which a SIM has one at a time (3GPP TS 29.061, section 16.4). */
    SAME_BEARER(Verdict.PROVEN),
    /** The MAC address and the BNG are the same, and NAS-Port-Id does not differ. */
    SAME_MAC(Verdict.PROVEN),
    /** The name's only line has this MAC address, at another BNG that is silent or has failed. Needs feature level 6 for a failed BNG. */
    MAC_LEFT_SILENT_BNG(Verdict.PROVEN),
    /** The lease has only recent logins that equal this one, as when a request comes again through another proxy. */
    EQUAL_REQUEST(Verdict.LIKELY),
    /** The MAC address and the circuit id are the same, but the remote id or the line label has changed. */
    MAC_AND_CIRCUIT(Verdict.LIKELY),
    /** The name's only line has this MAC address, at another BNG that sends accounting. Devices ship with equal addresses. */
    MAC_AT_OTHER_BNG(Verdict.LIKELY),
    /** Without MAC addresses to compare, the BNG and its NAS-Port, or its NAS-Port-Id and the line label, are the same. */
    SAME_PORT(Verdict.LIKELY),
    /** The IMSI is the same, and the bearer does not differ. */
    SAME_IMSI(Verdict.LIKELY),
    /** The lease has only logins without a Start for 30 seconds, and their BNG is not known to have lost its accounting. */
    ABANDONED_LOGIN(Verdict.LIKELY),
    /** The MAC address or the IMSI differs. */
    OTHER_DEVICE(Verdict.OTHER),
    /** The remote ids differ. */
    OTHER_REMOTE_ID(Verdict.OTHER),
    /** At the same BNG, NAS-Port-Id or the line label differs. */
    OTHER_PORT(Verdict.OTHER),
    /** Two sessions that look like this line have sent accounting for the address in turns, or another line that was granted it may still be up. */
    TWIN_DEVICES(Verdict.OTHER),
    /** Nothing shows the line. The lack of a difference does not prove a redial. */
    NO_PROOF(Verdict.OTHER),
    /** The other line has missed a packet, and the ISP lets the login take over the static address. This overrides the other rules. */
    NEWER_LOGIN(Verdict.LIKELY),
    /** Only at feature level 1, which takes a line without a difference for the same. */
    SIMILAR_LINE(Verdict.PROVEN);

    private enum Verdict {
        VACANT,
        PROVEN,
        LIKELY,
        OTHER
    }

    private final Verdict verdict;

    LineRule(Verdict verdict) {
        this.verdict = verdict;
    }

    public boolean isSameLine() {
        return verdict == Verdict.PROVEN || verdict == Verdict.LIKELY;
    }

    public boolean isOtherLine() {
        return verdict == Verdict.OTHER;
    }

    boolean isOnlyLikely() {
        return verdict == Verdict.LIKELY;
    }
}
