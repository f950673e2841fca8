package io.nexus.cli.transfer.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.transfer.source.SourceLayout;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SourceSummaryTest {
    @Test
    void growingListOfColumns_isReportedOnce() {
        SourceSummary summary = new SourceSummary();
        for (String holder : List.of("hw", "hw or duid", "hw or id or duid")) {
            summary.add(new SourceLayout("", Map.of("subscriber_id", holder, "mac", "hw"), List.of(), Set.of()));
        }

        assertThat(summary.usedColumns())
                .isEqualTo(Map.of("hw", Set.of("mac"), "hw or id or duid", Set.of("subscriber_id")));
    }
}
