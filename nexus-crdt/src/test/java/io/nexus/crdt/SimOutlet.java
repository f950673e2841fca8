package io.nexus.crdt;

import io.nexus.crdt.repair.RepairPlan.Next;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What a node of the simulation serves to others: its recent steps, all of its rows, and repairs. A crash ends it. */
final class SimOutlet {
    private final SimNode node;
    private final Set<SimFlaw> flaws;
    private final Consumer<SimMessage> network;
    private final Map<Integer, Cursor> subscribers = new TreeMap<>();
    private final Map<Integer, SimRepair.Source> sources = new TreeMap<>();
    private final FeedRing ring = new FeedRing(1 << 20, 6, new SpareBytes(0));

    SimOutlet(SimNode node, Set<SimFlaw> flaws, Consumer<SimMessage> network) {
        this.node = node;
        this.flaws = flaws;
        this.network = network;
        ring.reset(Cursor.at(node.history.start()));
    }

    void append(Step step) {
        Branches table = node.history.table(step);
        if (table != null) {
            ring.forked(known(table));
        }
        ring.append(step);
    }

    private Branches known(Branches table) {
        if (!flaws.contains(SimFlaw.NO_FORK_POINT)) {
            return table;
        }
        return new Branches(table.forks().stream()
                .map(fork -> new Branches.Branch(fork.incarnation(), fork.nonce(), Long.MAX_VALUE))
                .toList());
    }

    /** The store jumped. */
    void reset() {
        ring.forked(known(node.history.table(node.store.rows())));
        ring.reset(Cursor.at(node.store.position()));
    }

    void serve(SimMessage message) {
        int to = message.from();
        switch (message.kind()) {
            case SUBSCRIBE -> {
                Cursor cursor = (Cursor) message.body();
                // A rogue does not even see that it is asked for another branch.
                Cursor branch = node.kind == SimNode.Kind.ROGUE
                        ? Cursor.at(node.store.position()).atSeq(cursor.seq())
                        : cursor;
                subscribers.put(to, branch);
                pump(to, true);
            }
            case FETCH -> {
                if (node.receiver().suspect()) {
                    node.send(SimMessage.Kind.BROKEN, to, message.session(), "");
                } else {
                    sendAll(to, message.session());
                }
            }
            case REPAIR -> offer(to, message.session());
            case ASK -> {
                SimRepair.Source source = sources.get(to);
                if (source != null && source.session() == message.session()) {
                    network.accept(new SimMessage(
                            SimMessage.Kind.ANSWER,
                            node.id,
                            to,
                            message.session(),
                            message.number(),
                            source.answer((Next) message.body())));
                }
            }
            default -> throw new IllegalStateException();
        }
    }

    private void offer(int to, long session) {
        if (!node.store.intact() || node.receiver().suspect()) {
            node.send(SimMessage.Kind.SOURCE_WRONG, to, session, "");
            node.scrub();
            return;
        }
        SimRepair.Source source = SimRepair.Source.of(session, node.store);
        sources.put(to, source);
        node.send(
                SimMessage.Kind.OFFER,
                to,
                session,
                new SimRepair.Offer(source.position(), source.rows().whole()));
    }

    void pump(int to, boolean answer) {
        Cursor cursor = subscribers.get(to);
        if (cursor == null) {
            return;
        }
        FeedRing.Window window = ring.read(cursor, 200);
        if (window.verdict() != Verdict.STEPS) {
            subscribers.remove(to);
            node.send(SimMessage.Kind.valueOf(window.verdict().name()), to, 0, "");
        } else if (answer || !window.steps().isEmpty()) {
            subscribers.put(to, window.next());
            node.send(SimMessage.Kind.BATCH, to, 0, window);
        }
    }

    private void sendAll(int to, long session) {
        Position at = node.store.position();
        List<RowChange> rows = new ArrayList<>();
        int number = 0;
        for (var row : node.store.rows().entrySet()) {
            rows.add(new RowChange(SimRow.key(row.getKey()), SimRow.bytes(row.getValue())));
            if (rows.size() == 12) {
                sendChunk(to, session, number++, new SimRepair.Chunk(at, List.copyOf(rows)));
                rows.clear();
            }
        }
        sendChunk(to, session, number++, new SimRepair.Chunk(at, List.copyOf(rows)));
        sendChunk(to, session, number, new SimRepair.Chunk(at, null));
    }

    private void sendChunk(int to, long session, int number, SimRepair.Chunk chunk) {
        network.accept(new SimMessage(SimMessage.Kind.CHUNK, node.id, to, session, number, chunk));
    }
}
