package io.nexus.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AddressConflict.Party;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchScopeTest {
    @Test
    void reporterOfAnAddressConflict_isHiddenFromALimitedWatcher() {
        try (LocalCluster cluster = new LocalCluster()) {
            Scope scope = Scope.of(
                    new Limits(List.of("homes"), List.of(), List.of(), Grants.NONE, ""),
                    cluster.directory,
                    new CatalogueDirectory());
            Prefix address = AddressText.parseAddress("10.0.0.1").get();
            Party holder = new Party("ann", "bng-1", "1");
            Watched value = new Watched.Allocated(
                    null, List.of(new AddressConflict(address, holder, new Party("bob", "bng-2", "2"))));
            Watched redacted =
                    new Watched.Allocated(null, List.of(new AddressConflict(address, holder, new Party("", "", ""))));

            assertThat(new WatchScope(scope, List.of()).redact(new WatchChange("key", value, value)))
                    .isEqualTo(new WatchChange("key", redacted, redacted));
            assertThat(WatchScope.ALL.redact(value)).isSameAs(value);
        }
    }
}
