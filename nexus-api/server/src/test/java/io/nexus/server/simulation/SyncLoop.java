package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.TablePage;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes the {@code SyncGateway} calls of one BNG, as sync.proto says. */
final class SyncLoop implements LeaseKeeper {
    private final Run run;
    private final ApiBng bng;
    private final RandomStream random;
    private final ApiTopology topology;
    private final @Nullable ClientMistake mistake;
    private final @Nullable WrongTable wrongTable;

    /** False if the BNG sends its whole table when Nexus asks about single addresses. */
    private final boolean answers;

    /** The probability that a call is followed by a table that Nexus has not asked for. */
    private final double eagerness;

    private int process;

    /** The sessions and pending subscribers of one instant. */
    private record Reading(List<Allocation> sessions, List<String> pending) {}

    SyncLoop(Run run, ApiBng bng, ApiTopology topology) {
        this.run = run;
        this.bng = bng;
        this.topology = topology;
        mistake = topology.fleet.mistake();
        wrongTable = topology.fleet.has(Variation.WRONG_TABLE) ? new WrongTable(run, bng.name) : null;
        if (wrongTable != null) {
            topology.observers.add(wrongTable);
        }
        random = run.random("calls of " + bng.name);
        answers = random.chance(0.7);
        eagerness = random.oneOf(List.of(0.0, 0.1, 0.7));
    }

    @Override
    public void keep(ApiSession session) {}

    @Override
    public void verify(ApiSession session) {}

    @Override
    public void start() {
        process++;
        callAfter(random.between(1, 3_000));
    }

    private void callAfter(long millis) {
        int caller = process;
        run.loop().after(millis, null, () -> {
            if (caller == process && bng.isUp()) {
                call();
            }
        });
    }

    private void call() {
        Reading early = mistake == ClientMistake.TOKEN_AFTER_READING ? read() : null;
        long calledMillis = run.loop().now();
        send(null, response -> {
            boolean isAsked = response.getAskedCount() > 0;
            if (isAsked) {
                run.trace().reached(answers ? SyncScenario.ANSWER : SyncScenario.TABLE_INSTEAD_OF_ANSWER);
            }
            if (response.getTableWanted()
                    || (isAsked && !answers)
                    || (!run.isHealed() && random.chance(eagerness))
                    || (wrongTable != null && wrongTable.isDueUnasked())) {
                Reading table = early != null ? early : read();
                sendPages(pages(response.getTableToken(), spoilIfDue(table, false, calledMillis)));
            } else if (isAsked) {
                sendPages(List.of(answer(response, spoilIfDue(readAsked(response), true, calledMillis))));
            } else {
                callAfter(response.getNextCallMs());
            }
        });
    }

    private Reading read() {
        return new Reading(
                bng.sessions().stream().map(ApiSession::allocation).toList(),
                mistake == ClientMistake.NO_PENDING ? List.of() : bng.pending());
    }

    private Reading readAsked(SyncGatewayResponse question) {
        Reading all = read();
        return new Reading(
                all.sessions.stream()
                        .filter(session -> question.getAskedList().contains(session.getIp()))
                        .toList(),
                all.pending);
    }

    /** A reading without sessions cannot lack any, so the fault waits for a later one. */
    private Reading spoilIfDue(Reading reading, boolean isAnswer, long calledMillis) {
        if (wrongTable == null || !wrongTable.isDue() || reading.sessions.isEmpty()) {
            return reading;
        }
        run.trace().log(null, () -> bng.name + " sends a wrong " + (isAnswer ? "answer" : "table"));
        topology.observers.forEach(observer -> observer.readWrongly(bng, calledMillis));
        return new Reading(wrongTable.cutShort(reading.sessions, isAnswer), List.of());
    }

    private List<TablePage> pages(String token, Reading reading) {
        int count = random.oneOf(List.of(1, 1, 2, 3));
        if (count > 1) {
            run.trace().reached(SyncScenario.SEVERAL_PAGES);
        }
        List<TablePage.Builder> pages = IntStream.range(0, count)
                .mapToObj(number ->
                        TablePage.newBuilder().setToken(token).setNumber(number).setLast(number == count - 1))
                .toList();
        reading.sessions.forEach(session -> random.oneOf(pages).addSessions(session));
        reading.pending.forEach(subscriber -> random.oneOf(pages).addPending(subscriber));
        return pages.stream().map(TablePage.Builder::build).toList();
    }

    private static TablePage answer(SyncGatewayResponse question, Reading reading) {
        return TablePage.newBuilder()
                .setToken(question.getTableToken())
                .setLast(true)
                .addAllAsked(question.getAskedList())
                .addAllSessions(reading.sessions)
                .addAllPending(reading.pending)
                .build();
    }

    private void sendPages(List<TablePage> pages) {
        send(pages.get(0), response -> {
            if (pages.size() > 1) {
                sendPages(pages.subList(1, pages.size()));
            } else {
                callAfter(response.getNextCallMs());
            }
        });
    }

    /** Sends one request, and ends the sessions that the response names. After a failure, the BNG starts over. */
    private void send(@Nullable TablePage page, Consumer<SyncGatewayResponse> then) {
        int caller = process;
        List<ApiSession> upBefore = bng.sessions();
        bng.channel.send(
                null,
                ApiRequest.sync(bng.id, "process-" + process, page),
                ApiBng.DIAL_MILLIS,
                () -> caller == process,
                reply -> {
                    if (reply.sync() == null) {
                        if (!reply.isTransient()) {
                            run.trace().reached(SyncScenario.PAGE_REFUSED);
                        }
                        callAfter(1_000);
                        return;
                    }
                    for (ApiSession session : upBefore) {
                        if (!session.hasEnded
                                && reply.sync().getEndList().stream().anyMatch(end -> names(end, session))) {
                            run.trace().reached(SyncScenario.TOLD_TO_END);
                            bng.endOnRefusal(session, reply);
                        }
                    }
                    then.accept(reply.sync());
                });
    }

    static boolean names(SessionEnd end, ApiSession session) {
        return end.getSubscriberId().equals(session.subscriber.name)
                && end.getIp().equals(session.allocation().getIp());
    }
}
