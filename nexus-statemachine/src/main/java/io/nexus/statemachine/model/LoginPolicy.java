package io.nexus.statemachine.model;

/**
 * The admission rules for the RADIUS logins of one ISP.
 *
 * @param rejectSecondLine a second line under one user name is rejected instead of getting another address
 * @param admitPartial a login is admitted with the address families that are available instead of all or nothing
 * @param takeOver a second line takes over the user's static address instead of being rejected; needs feature level 3
 */
public record LoginPolicy(boolean rejectSecondLine, boolean admitPartial, boolean takeOver) {
    public static final LoginPolicy DEFAULT = new LoginPolicy(false, false, false);

    public LoginPolicy {
        if (rejectSecondLine && takeOver) {
            throw new IllegalArgumentException("A second line cannot both be rejected and take over");
        }
    }

    /** The value of the API's {@code second_line} field. */
    public String secondLine() {
        return rejectSecondLine ? "reject" : takeOver ? "takeover" : "allow";
    }

    /** The value of the API's {@code partial_login} field. */
    public String partialLogin() {
        return admitPartial ? "admit" : "reject";
    }
}
