package io.nexus.server.simulation;

import java.util.HashSet;
import java.util.Set;

/**
 * Counts the logins of a run, and those that got an Access-Reject or only one of two address families. All attempts of a line up to its
 * next connection are one login, because the number of attempts shows only how fast the router redials.
 */
final class LoginCounter implements Observer {
    /** A user name <em>returns</em> if it has had a connection earlier in the run. */
    record Outcome(boolean isReturning, boolean isRefused) {}

    private final Run run;
    private final Set<String> knownNames = new HashSet<>();
    private final Set<AccessLine> refused = new HashSet<>();

    LoginCounter(Run run) {
        this.run = run;
    }

    @Override
    public void accepted(Connection connection) {
        if (!refused.remove(connection.line())) {
            count(connection.login(), connection.addresses().size() < run.isp().families());
        }
        knownNames.add(connection.login().userName());
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        if (!answer.isTransient() && refused.add(line)) {
            count(login, true);
        }
    }

    private void count(Login login, boolean isRefused) {
        run.verdict().logins.merge(new Outcome(knownNames.contains(login.userName()), isRefused), 1, Integer::sum);
    }
}
