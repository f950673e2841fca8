package io.nexus.cli.transfer.validation;

import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cli.transfer.validation.RowCounts.Omission;

/** The result of validating one row. In a journal, it counts only if no later row has the same address. */
sealed interface Outcome {
    record Allocated(ImportRow row, boolean isAboveLimit) implements Outcome {}

    record Reserved(ReservedRow row) implements Outcome {}

    record Uncovered(UncoveredAddress address) implements Outcome {}

    record Omitted(Omission omission) implements Outcome {}

    record Invalid(ImportFile.Problem problem) implements Outcome {}
}
