package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Sends the calls and tables of BNGs that synchronize. A table lists some earlier grants, which may be outdated or another BNG's. */
record SyncEvents(CommandScript script, Choices choose, WorkloadPool pool, List<Allocation> grants) {
    /** Sends a table or an answer, and runs other requests between its pages. A page may be missing or repeated. */
    void sendTable(Runnable meanwhile) {
        String gateway = choose.of("bng-1", "bng-1", "bng-2");
        script.advanceClock(1); // A token does not cover the claims of its own log entry.
        if (!(call(gateway, null) instanceof Outcome.Synchronized first)) {
            return;
        }
        script.advanceClock(1);
        long table = script.lastCommandId();
        List<Prefix> asked = choose.oneIn(2) ? first.asked() : List.of();
        int last = asked.isEmpty() ? choose.below(3) : 0;
        for (int number = 0; number <= last; number++) {
            List<Reclaim> sessions = grants.stream()
                    .skip(Math.max(0, grants.size() - 6))
                    .filter(grant -> choose.oneIn(3))
                    .map(grant -> listed(grant, gateway))
                    .toList();
            if (choose.oneIn(3)) {
                meanwhile.run();
            }
            call(
                    gateway,
                    new SyncCommand.Page(
                            first.token(),
                            table,
                            choose.oneIn(10) ? choose.below(3) : number,
                            number == last,
                            number,
                            sessions,
                            choose.oneIn(4) ? List.of("ann".hashCode()) : List.of(),
                            asked,
                            SyncCommand.Outside.NONE));
            if (choose.oneIn(5)) {
                script.repeatLast();
            }
        }
    }

    /** Sends every step of a RADIUS BNG's listing, each with some of the addresses that the scan finds and some others. */
    void sendListing(Runnable meanwhile) {
        Bng bng = Bng.named(choose.of("bng-1", "bng-1", "bng-2"));
        TableToken token = new TableToken(0, 0, 0, 0);
        List<Prefix> addresses = new ArrayList<>(List.of(pool.someAddress(), pool.someAddress()));
        script.advanceClock(choose.of(1, 130_000));
        for (ListingStep.Action action : EnumSet.range(ListingStep.Action.BEGIN, ListingStep.Action.OPT_OUT)) {
            List<ListingStep.Entry> entries = addresses.stream()
                    .distinct()
                    .filter(address -> choose.oneIn(2))
                    .limit(8)
                    .map(address -> new ListingStep.Entry(address, choose.of("", "", "ann")))
                    .toList();
            if (script.apply(new ListingStep(action, pool.instance(), bng.name(), bng, token, 0, 0, entries, 0))
                    instanceof Outcome.Compared compared) {
                token = compared.token();
                compared.findings().forEach(finding -> addresses.add(finding.address()));
            }
            if (choose.oneIn(8)) {
                meanwhile.run();
            }
        }
    }

    void sendOperatorCommand() {
        String gateway = choose.of("bng-1", "bng-2");
        script.apply(
                choose.oneIn(2)
                        ? new SyncCommand.RequestTable(gateway, 0)
                        : new SyncCommand.Waive(pool.instance(), gateway));
    }

    private Outcome call(String gateway, SyncCommand.Page page) {
        return script.apply(new SyncCommand.Call(
                gateway, 0, choose.oneIn(15) ? 2 : 1, List.of(pool.instance()), page, HighestLevels.SYNC));
    }

    private Reclaim listed(Allocation grant, String gateway) {
        return new Reclaim(
                new Command.Allocate(
                        pool.instance(),
                        grant.holder(),
                        grant.mac(),
                        choose.oneIn(6) ? pool.someAddress() : grant.prefix(),
                        grant.type(),
                        0,
                        new Attachment(gateway, grant.attachment().circuit())),
                grant.generation() + choose.of(0, 0, 0, 40),
                grant.renewedAtMillis() / 1_000);
    }
}
