package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cli.transfer.validation.RowCounts.Omission;

/** The result of validating one row. In a journal, it counts only if no later row has the same address. */
sealed interface RowOutcome {
    record Allocated(ImportRow row, boolean isAboveLimit) implements RowOutcome {}

    record Reserved(ReservedRow row) implements RowOutcome {}

    record Uncovered(UncoveredAddress address) implements RowOutcome {}

    record Omitted(Omission omission) implements RowOutcome {}

    record Invalid(ImportFile.Problem problem) implements RowOutcome {}
}
