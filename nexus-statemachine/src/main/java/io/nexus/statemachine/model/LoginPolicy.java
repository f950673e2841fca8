package io.nexus.statemachine.model;

/**
 * The admission rules for the RADIUS logins of one ISP.
 *
 * @param rejectSecondLine a second line under one user name is rejected instead of getting another address
 * @param admitPartial a login is admitted with the address families that are available instead of all or nothing
 */
public record LoginPolicy(boolean rejectSecondLine, boolean admitPartial) {
    public static final LoginPolicy DEFAULT = new LoginPolicy(false, false);

    /** The value of the API's {@code second_line} field. */
    public String secondLine() {
        return rejectSecondLine ? "reject" : "allow";
    }

    /** The value of the API's {@code partial_login} field. */
    public String partialLogin() {
        return admitPartial ? "admit" : "reject";
    }
}
