package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.List;
import java.util.stream.Stream;

/** Applies the calls of one BNG that synchronizes. {@link SyncCommand.Call} and {@link SyncCommand.Page} define the fields. */
final class SyncingBng {
    private final ScenarioPool pool;
    private final String gateway;

    long tenant;
    long process = 1;
    boolean reachesPool = true;
    List<Integer> furtherPools = List.of();
    TableToken token;
    long table;
    int digest;
    List<Integer> pending = List.of();
    SyncCommand.Outside outside = SyncCommand.Outside.NONE;

    SyncingBng(ScenarioPool pool, String gateway) {
        this.pool = pool;
        this.gateway = gateway;
    }

    /** Calls without a page, and keeps the token of the table that is under way. */
    void call() {
        pool.script().apply(command(null));
    }

    /** Calls without a page, and begins a new table with the token of the response. */
    void beginTable() {
        token = ((Outcome.Synchronized) pool.script().accept(command(null))).token();
        table++;
    }

    void sendPage(int number, boolean isLast, ApiSession... sessions) {
        send(number, isLast, List.of(), sessions);
    }

    /** Sends all sessions in one page. */
    void finishTable(ApiSession... sessions) {
        sendPage(0, true, sessions);
    }

    void sendTable(ApiSession... sessions) {
        beginTable();
        finishTable(sessions);
    }

    /** Says that only these sessions use {@link ScenarioPool#ADDRESS}. */
    void answer(ApiSession... sessions) {
        send(0, true, List.of(ADDRESS), sessions);
    }

    /** Lets a second process call in turn with this one. After two turns, the segment takes it for a rival and not for a restart. */
    void alternateWithOtherProcess(int turns) {
        pool.script()
                .acceptMany(
                        2 * turns,
                        i -> new SyncCommand.Call(
                                gateway,
                                tenant,
                                i % 2 == 0 ? process + 1 : process,
                                pools(),
                                null,
                                HighestLevels.SYNC));
    }

    private void send(int number, boolean isLast, List<Prefix> asked, ApiSession... sessions) {
        List<Reclaim> listed = Stream.of(sessions).map(ApiSession::asReclaim).toList();
        pool.script()
                .apply(command(
                        new SyncCommand.Page(token, table, number, isLast, digest, listed, pending, asked, outside)));
    }

    private Command command(SyncCommand.Page page) {
        return new SyncCommand.Call(gateway, tenant, process, pools(), page, HighestLevels.SYNC);
    }

    private List<Integer> pools() {
        return reachesPool
                ? Stream.concat(Stream.of(pool.instance()), furtherPools.stream())
                        .toList()
                : furtherPools;
    }
}
