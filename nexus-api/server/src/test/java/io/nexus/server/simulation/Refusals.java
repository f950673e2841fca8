package io.nexus.server.simulation;

import io.nexus.statemachine.model.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says whether the session tables leave room for a line, and why Nexus may have to refuse it all the same. */
final class Refusals {
    private final Run run;
    private final Observations seen;
    private final List<AccessLine> lines;

    /** The static addresses in the pools, which stay reserved while their users are offline. */
    private final Set<String> reserved;

    Refusals(Run run, Observations seen, List<AccessLine> lines) {
        this.run = run;
        this.seen = seen;
        this.lines = lines;
        this.reserved = lines.stream()
                .map(AccessLine::staticAddress)
                .filter(Isp.STATIC_IN_POOL::equals)
                .collect(Collectors.toSet());
    }

    /** True if the other lines leave an address of each family, the static address and, under the one-line policy, the user name. */
    boolean hasRoom(AccessLine line) {
        return hasRoomWithout(Set.of(), line);
    }

    boolean hasRoomWithout(Set<String> blocked, AccessLine line) {
        Set<String> used = new HashSet<>(blocked);
        seen.tables().current().stream().filter(use -> !use.line.equals(line)).forEach(use -> used.add(use.address));
        return (line.staticAddress() == null || !used.contains(line.staticAddress()))
                && !(run.isp().rejectsSecondLine()
                        && namesakesOnline(line).findAny().isPresent())
                && dynamicFamilies(line)
                        .allMatch(family ->
                                seen.spare().exceeds(family, Stream.concat(used.stream(), reserved.stream())));
    }

    /** Returns the connections of the other lines with this line's user name. */
    Stream<Connection> namesakesOnline(AccessLine line) {
        return lines.stream()
                .filter(other -> !other.equals(line) && other.user().equals(line.user()))
                .map(AccessLine::connection)
                .filter(Objects::nonNull);
    }

    /** Returns null unless a lease or hold that may be another line's explains the refusal, or the lack of an address family. */
    @Nullable
    Exemption exemptionOf(AccessLine line, Login login, Answer answer) {
        long since = login.sentMillis() - run.faults().lagMillisMax();
        if (answer.refusal() == null || answer.refusal() == Reason.POOL_EXHAUSTED) {
            boolean isFull = dynamicFamilies(line)
                    .filter(family -> !answer.addresses().containsKey(family) && !hasOwnLease(line, login, family))
                    .anyMatch(family -> !seen.spare().hasAvailableSince(family, since, reserved));
            return isFull ? Exemption.POOL_AWAITS_EVIDENCE : null;
        }
        if (answer.refusal() == Reason.ADDRESS_QUARANTINED && mayBeWithheld(line, login)) {
            return Exemption.STATIC_ADDRESS_WITHHELD;
        }
        boolean isBlocked = !answer.isTransient()
                && seen.leases()
                        .activeSince(since)
                        .filter(lease -> answer.refusesAddress()
                                ? lease.address.equals(line.staticAddress())
                                : lease.line == null || lease.line.user().equals(line.user()))
                        .anyMatch(lease -> lease.mayBeOfAnotherLine(line, login));
        return isBlocked ? Exemption.LINE_AWAITS_EVIDENCE : null;
    }

    /** True if the last lease of the line's static address had another user name, and has ended less than a day ago. */
    private boolean mayBeWithheld(AccessLine line, Login login) {
        Lease last = line.staticAddress() == null ? null : seen.leases().latest(line.staticAddress());
        return last != null
                && !last.subscriber.equalsIgnoreCase(login.userName())
                && run.loop().now() - last.endedMillis < TimeUnit.DAYS.toMillis(1);
    }

    /** Returns an address whose events may explain why the line is refused, or null. */
    @Nullable
    String likelyObstacle(AccessLine line) {
        if (Isp.STATIC_IN_POOL.equals(line.staticAddress())) {
            return line.staticAddress();
        }
        Stream<String> own =
                seen.leases().active().filter(lease -> line.equals(lease.line)).map(lease -> lease.address);
        return Stream.concat(
                        own,
                        seen.spare()
                                .unavailable()
                                .filter(address -> seen.tables().useOf(address) == null))
                .findFirst()
                .orElse(null);
    }

    private boolean hasOwnLease(AccessLine line, Login login, String family) {
        return seen.leases()
                .active()
                .anyMatch(lease -> line.equals(lease.line)
                        && lease.beganMillis < login.sentMillis() - run.faults().lagMillisMax()
                        && Answer.attributeOf(lease.address).equals(family)
                        && !lease.mayBeOfAnotherLine(line, login)
                        // A late request that failed in another pool may have left the former remote id.
                        && !line.hasChangedPlanSince(lease.beganMillis));
    }

    private Stream<String> dynamicFamilies(AccessLine line) {
        return Stream.of(Answer.IPV4, Answer.PREFIX)
                .limit(run.isp().families())
                .skip(line.staticAddress() == null ? 0 : 1);
    }
}
