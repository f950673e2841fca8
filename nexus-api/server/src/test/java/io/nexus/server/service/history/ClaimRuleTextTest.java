package io.nexus.server.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AddressStatus;
import io.nexus.cluster.metrics.RecentClaimDecisions;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.allocator.session.TableRule;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Ann has had the address since the time 1,000. */
final class ClaimRuleTextTest {
    private static final Prefix ADDRESS = AddressText.parseAddress("10.0.0.1").get();

    private static ClaimDecision decision(String subscriber, long atMillis) {
        return new ClaimDecision(TableRule.CONFLICT, 1, ADDRESS, subscriber, "bng-2", atMillis);
    }

    private static String explain(Identity holder, ClaimDecision decision, Scope reader) {
        UnitView view = new UnitView(
                "homes",
                "default",
                ADDRESS,
                UnitView.State.ACTIVE,
                holder,
                null,
                1_000,
                0,
                "",
                null,
                AddressStatus.getDefaultInstance());
        return ClaimRuleText.addTo(view, decision, reader).explanation();
    }

    @Test
    void decisionAboutAnotherSubscriber_isHiddenFromALimitedKey() {
        try (LocalCluster cluster = new LocalCluster()) {
            Scope limited = Scope.of(
                    new Limits(List.of("homes"), List.of(), List.of(), Grants.NONE, ""),
                    cluster.directory,
                    new CatalogueDirectory());
            Identity ann = Identity.of("ann");

            assertThat(explain(ann, decision("bob", 2_000), Scope.ALL))
                    .isEqualTo("; the table rule CONFLICT decided for bob at bng-2 (1970-01-01T00:00:02Z)");
            assertThat(explain(ann, decision("bob", 2_000), limited)).isEmpty();
            assertThat(explain(ann, decision("ann", 2_000), limited)).contains("CONFLICT");
        }
    }

    @Test
    void decisionFromBeforeTheLease_orAboutAFreeAddress_isHidden() {
        Identity ann = Identity.of("ann");

        assertThat(explain(ann, decision("ann", 1_000), Scope.ALL)).contains("CONFLICT");
        assertThat(explain(ann, decision("ann", 999), Scope.ALL)).isEmpty();
        assertThat(explain(ann, decision("bob", 1_000), Scope.ALL)).isEmpty();
        assertThat(explain(null, decision("bob", 2_000), Scope.ALL)).isEmpty();
    }

    @Test
    void decision_isNotFoundInALaterPoolWithTheSameAddress() {
        RecentClaimDecisions recent = new RecentClaimDecisions();
        recent.add(decision("ann", 2_000));

        assertThat(recent.latest(1, ADDRESS)).isEqualTo(decision("ann", 2_000));
        assertThat(recent.latest(2, ADDRESS)).isNull();
    }
}
