package io.nexus.cluster.membership.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FormerMembershipTest {
    private static final Duration GRACE = Duration.ofSeconds(10);

    @TempDir
    Path dir;

    private long nanos;

    private FormerMembership open() {
        return new FormerMembership(dir.resolve("former-member"), () -> nanos);
    }

    @Test
    void theStateOutlastsItsEvidenceAndTheProcess() {
        FormerMembership membership = open();
        membership.update(null, 100);
        assertThat(membership.reason()).isNull();

        membership.update("it left", 100);
        assertThat(membership.beganWithin(GRACE)).isTrue();
        nanos += GRACE.toNanos();
        membership.update(null, GRACE.toMillis() + 100);
        membership.update(null, -1);
        assertThat(membership.reason()).isEqualTo("it left");
        assertThat(membership.beganWithin(GRACE)).isFalse();

        FormerMembership restarted = open();
        assertThat(restarted.reason()).isEqualTo("it left");
        assertThat(restarted.beganWithin(GRACE)).isFalse();
    }

    @Test
    void onlyALaterTopologyThatListsTheNodeEndsTheState() {
        FormerMembership membership = open();
        membership.update("it was removed", 100);
        nanos += GRACE.toNanos();
        membership.update("it was removed", 100);
        assertThat(membership.reason()).isNotNull();

        membership.update(null, 100);
        assertThat(membership.reason()).isNull();
        assertThat(open().reason()).isNull();
    }
}
