package io.nexus.server.rules.claims;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.server.rules.claims.ClaimFixture.Layout;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.rows.Suspicion.Cause;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The role of the credential decides what a release without a gateway id leaves. All transports get that role from one place. */
class ReleaseWithoutIdHttpTest {
    private final ClaimFixture nexus = new ClaimFixture();

    @AfterEach
    void close() {
        nexus.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"POOL", "GROUP_HOME", "GROUP_ELSEWHERE"})
    void bngRole_provesTheEndOnlyWithAGenerationOfItsOwn(Layout layout) {
        nexus.create(layout);
        String key = key(Role.BNG);
        Allocation ann = nexus.first.allocate("ann");
        Allocation bob = nexus.first.allocate("bob");
        Allocation eve = nexus.first.allocate("eve");
        Allocation joe = nexus.first.allocate("joe");

        release(key, "ann?pool_id=p&generation=" + ann.getGeneration());
        release(key, "bob?pool_id=p&request_id=one");
        release(key, "eve?pool_id=p");
        release(key, "joe");

        assertThat(nexus.isSuspect(ann)).isFalse();
        assertThat(cause(bob)).isEqualTo(Cause.UNPROVEN_RELEASE);
        assertThat(cause(eve)).isEqualTo(Cause.UNPROVEN_RELEASE);
        assertThat(cause(joe)).isEqualTo(Cause.UNPROVEN_RELEASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"PROVISIONER", "ADMIN"})
    void otherRole_releasesAsAnOperator(Role role) {
        nexus.create(Layout.POOL);
        Allocation ann = nexus.first.allocate("ann");

        release(key(role), "ann?pool_id=p&generation=" + ann.getGeneration());

        assertThat(cause(ann)).isEqualTo(Cause.RELEASED);
    }

    private String key(Role role) {
        return nexus.cluster.access.key("caller", role, Credential.Limits.NONE);
    }

    private void release(String key, String target) {
        assertThat(nexus.http
                        .delete("/api/v1/allocations/" + target, "Authorization", "Bearer " + key)
                        .status())
                .isEqualTo(204);
    }

    private Cause cause(Allocation lease) {
        return nexus.row(lease).suspicion().cause();
    }
}
