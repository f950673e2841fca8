package io.nexus.statemachine.command;

import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.List;

/**
 * The first or last step of a listing, for many pools of one segment. A BNG thus needs a {@link ListingStep} only for the pools in which
 * it has something. A duplicate is harmless.
 */
public sealed interface SegmentListingStep extends SyncCommand {
    /** The name of {@link Survey} in the API. */
    String SURVEY = "SURVEY";

    /** The name of {@link CountIdle} in the API. */
    String COUNT_IDLE = "COUNT_IDLE";

    /** The name of {@link NoteFailure} in the API. */
    String NOTE_FAILURE = "NOTE_FAILURE";

    /** Takes the place of a pool instance in {@link ListingStep#epoch}, for a token that is valid in the whole segment. */
    int ALL_POOLS = -1;

    /** Returns the name or address by which the operator calls the BNG. */
    String label();

    @Override
    default int requiredFeatureLevel() {
        return FeatureLevel.LEVEL_6;
    }

    /** Returns {@link Outcome.Surveyed}, and changes nothing. */
    record Survey(String label, List<Integer> pools) implements SegmentListingStep {
        public Survey {
            pools = List.copyOf(pools);
        }
    }

    /**
     * Counts a complete listing as a table in those of the pools in which the BNG has nothing. The other fields are those of a
     * {@link ListingStep}.
     *
     * @param shown the pool instances whose kind of address the listing shows. The step opts the BNG in there
     * @param others further pool instances, in which the table counts only if the BNG is opted in already
     */
    record CountIdle(
            String label,
            Bng bng,
            TableToken token,
            long ageMillis,
            long periodMillis,
            List<Integer> shown,
            List<Integer> others)
            implements SegmentListingStep {
        public CountIdle {
            shown = List.copyOf(shown);
            others = List.copyOf(others);
            if (label.isEmpty()
                    || !new Attachment(label, "").isPossible()
                    || bng.isOnApi()
                    || ageMillis < 0
                    || periodMillis <= 0) {
                throw new IllegalArgumentException("The BNG, age or period of a session table's step is out of range");
            }
        }
    }

    /** Ends a listing that has failed or was refused. It stores a {@link TableFailureRow} with these fields, and changes no pool. */
    record NoteFailure(String label, int instance, long tenant, long periodMillis, String reason)
            implements SegmentListingStep {
        public NoteFailure {
            if (label.isEmpty()
                    || !new Attachment(label, "").isPossible()
                    || periodMillis <= 0
                    || reason.codePointCount(0, reason.length()) > TableFailureRow.REASON_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "The BNG, period or reason of a failed session table is out of range");
            }
        }
    }
}
