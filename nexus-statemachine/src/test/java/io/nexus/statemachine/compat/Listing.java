package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.RadiusSession.BNG_1;
import static io.nexus.statemachine.compat.RadiusSession.BNG_2;
import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.List;

/** Applies the steps that compare a pool with the listing of a RADIUS BNG. {@link ListingStep} defines the fields. */
final class Listing {
    private final ScenarioPool pool;

    String label = "bng-1";
    Bng bng = BNG_1;
    TableToken token = new TableToken(0, 0, 0, 0);
    long ageMillis;
    long periodMillis;
    Prefix address = ADDRESS;
    String subscriber = "jane";

    Listing(ScenarioPool pool) {
        this.pool = pool;
    }

    /** Returns a listing of bng-2. */
    static Listing ofOtherBng(ScenarioPool pool) {
        Listing other = new Listing(pool);
        other.label = BNG_2.name();
        other.bng = BNG_2;
        return other;
    }

    /** Returns the listing of bng-1, which has opted in to the table timer's rules with an empty table. */
    static Listing optedIn(ScenarioPool pool) {
        return new Listing(pool).optIn();
    }

    Listing optIn() {
        periodMillis = 10_000;
        countTable();
        return this;
    }

    void begin() {
        token = ((Outcome.Compared) pool.script().accept(step(Action.BEGIN))).token();
    }

    /** Applies the steps in one log entry. */
    void apply(Action... actions) {
        pool.script().applyMany(actions.length, i -> step(actions[i]));
    }

    /** Applies the step for each of some further BNGs, with this listing's token. */
    void applyAsOtherBngs(int count, Action action) {
        pool.script().applyMany(count, i -> step(action, "b" + i, Bng.named("b" + i)));
    }

    /** Begins the listing, and gives its address a mark. */
    void mark() {
        begin();
        apply(Action.PROTECT);
    }

    /** Sends a table that has no address. */
    void countTable() {
        begin();
        apply(Action.COUNT_TABLE);
    }

    /** Sends a table that has no address, in the two steps for a whole segment. */
    void countInSegment(boolean showsPool) {
        List<Integer> pools = List.of(pool.instance(), 99);
        if (pool.script().apply(new SegmentListingStep.Survey(label, pools)) instanceof Outcome.Surveyed surveyed) {
            pool.script()
                    .apply(new SegmentListingStep.CountIdle(
                            label,
                            bng,
                            surveyed.token(),
                            ageMillis,
                            10_000,
                            showsPool ? pools : List.of(),
                            showsPool ? List.of() : pools));
        }
    }

    void fail() {
        pool.script().apply(new SegmentListingStep.NoteFailure(label, pool.instance(), 0, 10_000, "No route to host"));
    }

    private Command step(Action action) {
        return step(action, label, bng);
    }

    private Command step(Action action, String senderLabel, Bng sender) {
        return new ListingStep(
                action,
                pool.instance(),
                senderLabel,
                sender,
                token,
                ageMillis,
                0,
                List.of(new ListingStep.Entry(address, subscriber)),
                action == Action.PROTECT || action == Action.COUNT_TABLE ? periodMillis : 0);
    }
}
