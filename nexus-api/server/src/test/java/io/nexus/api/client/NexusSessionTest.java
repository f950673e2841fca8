package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Consistency;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import org.junit.jupiter.api.Test;

/** What a session asks for so that it reads its own writes. */
final class NexusSessionTest extends ClientFixture {
    @Test
    void session_readsItsOwnWrites() {
        NexusClient client = client(one);
        NexusSession session = client.session();
        outcome(session.allocate(WALTER)).value();
        outcome(session.lookupBySubscriber("walter", "p")).value();
        outcome(session.lookupBySubscriber("walter")).value();
        outcome(session.lookupBySubscriber("walter", "q")).value();
        outcome(session.lookupBySubscriber("somebody")).value();
        outcome(session.allocate(WALTER.toBuilder().setPoolId("q").build())).value();
        outcome(session.lookupBySubscriber("walter")).value();

        Consistency owner = Consistency.newBuilder().setOwner(true).build();
        assertThat(one.lookups)
                .extracting(lookup -> lookup.getConsistency())
                .containsExactly(
                        token("token-of-walter-p"),
                        token("token-of-walter-p"),
                        owner, // "q" may be a group that "p" is in
                        Consistency.getDefaultInstance(),
                        owner);
    }

    @Test
    void session_isToldOnceThatItsWriteIsLost() {
        NexusSession session = client(one).session();
        outcome(session.allocate(WALTER)).value();
        one.then(ScriptedNode.fails(Problem.of(Reason.WRITE_LOST, "rebuilt")));
        assertThat(outcome(session.lookupBySubscriber("walter")))
                .isEqualTo(new Outcome.Rejected<>("WRITE_LOST", "", "rebuilt"));
        outcome(session.lookupBySubscriber("walter")).value();
        assertThat(one.lookups)
                .extracting(lookup -> lookup.getConsistency())
                .containsExactly(token("token-of-walter-p"), Consistency.getDefaultInstance());
    }

    @Test
    void whoCancelsWhatASessionGaveHim_endsTheCall() {
        one.always(ScriptedNode.SILENCE);
        NexusClient client = client(one);
        client.session().allocate(WALTER).cancel(false);
        client.session().lookupBySubscriber("walter").cancel(false);
        assertThat(client.stats().underWay()).isZero();
    }

    private static Consistency token(String token) {
        return Consistency.newBuilder().setToken(token).build();
    }
}
