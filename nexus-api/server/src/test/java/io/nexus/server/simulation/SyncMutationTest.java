package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compiles one class of the state machine without a rule of docs/design/claims.md, and requires that the simulation then fails. */
public class SyncMutationTest {
    /** Replaces one expression of a source file. */
    enum Mutation {
        GRANT_REMOVES_OTHER_CLAIMS(
                "lease/ClaimGrants.java",
                "claims().displaced(others)",
                "others.without(claim -> true)",
                HarmSearch.ordinary()),
        REPEAT_KEEPS_POSITION(
                "lease/ClaimGrants.java",
                "LeaseClaims.claimOf(lease.row(), grant)",
                "LeaseClaims.claimOf(lease.row(), session == null ? grant : new Claim.Grant(grant.firstGeneration(), generation, session.grant().incarnation(), session.grant().seq(), grantedMillis, isRepeat))",
                HarmSearch.ordinary()),
        RELEASE_REMOVES_NEWER_CLAIM(
                "lease/BngRelease.java",
                "return ReleaseRule.SENT_BEFORE_GRANT;",
                "return token != null ? ReleaseRule.PROVEN : ReleaseRule.SENT_BEFORE_GRANT;",
                HarmSearch.ordinary()),
        TABLE_REMOVES_NEWER_CLAIM("sync/ClaimSweeper.java", "!token.precedes(claim)", "true", HarmSearch.ordinary()),
        TABLE_IGNORES_PENDING(
                "sync/ClaimSweeper.java",
                "table.pending().contains(user.subscriber().hashCode())",
                "false",
                HarmSearch.ordinary()),
        FIRST_DENIAL_FREES(
                "sync/ClaimSweeper.java",
                "return claim.unlistedOnce();",
                "return transaction.claims().ended(claim, Claim.End.UNLISTED);",
                HarmSearch.with(Variation.WRONG_TABLE)),
        ONE_TABLE_ENDS_LEARNING(
                "sync/TableSchedule.java",
                "tablesCountAfterMillis()) == 2",
                "tablesCountAfterMillis()) >= 1",
                HarmSearch.afterLoss(Variation.WRONG_TABLE)),
        NO_RIVALS(
                "sync/Namesakes.java",
                "silence.isCalling(other, instance, millis)",
                "false",
                HarmSearch.afterLoss(Variation.NAMESAKE, Variation.WRONG_TABLE)),
        NO_FOREIGN_POOLS(
                "sync/Namesakes.java",
                "row == null || !rules.checksTables()",
                "true",
                HarmSearch.with(Variation.NAMESAKE)),
        GAINED_ADDRESSES_DO_NOT_WAIT(
                "sync/SyncHandler.java", "!listers.isEmpty()", "false", HarmSearch.afterLoss(Variation.POOL_CHANGES)),
        NAMED_ADDRESSES_DO_NOT_WAIT(
                "select/AddressSelector.java",
                "transaction.rules().delaysNamedAddresses()",
                "false",
                HarmSearch.afterLoss(Variation.NAMED_ADDRESSES));

        @SuppressWarnings("ImmutableEnumChecker") // the record has only strings
        final Mutant mutant;

        @SuppressWarnings("ImmutableEnumChecker") // the record and its fleet are immutable
        final HarmSearch search;

        Mutation(String file, String right, String wrong, HarmSearch search) {
            this.search = search;
            this.mutant = new Mutant(file, right, wrong);
        }
    }

    /** These rules protect a session from a single table. The second denial makes up for their lack, so it is removed with them. */
    private static final Set<Mutation> MASKED_BY_SECOND_DENIAL =
            Set.of(Mutation.REPEAT_KEEPS_POSITION, Mutation.TABLE_REMOVES_NEWER_CLAIM, Mutation.TABLE_IGNORES_PENDING);

    @ParameterizedTest
    @EnumSource
    void mutation_stillMatchesItsSource(Mutation mutation) throws IOException {
        mutation.mutant.assertMatchesItsSource();
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void serverThatBreaksARule_harmsASession(Mutation mutation, @TempDir Path classes) throws Exception {
        if (MASKED_BY_SECOND_DENIAL.contains(mutation)) {
            Mutation.FIRST_DENIAL_FREES.mutant.compile(classes);
        }

        Optional<?> seed = mutation.mutant.search(getClass(), mutation.name(), classes);

        assertThat(seed).isPresent();
        System.out.println(mutation + " fails seed " + seed.orElseThrow());
    }

    /** The second denial makes up for most of these mistakes, so the server lacks it. */
    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void bngThatBreaksARule_losesAClaim(ClientMistake mistake, @TempDir Path classes) throws Exception {
        assertThat(Mutation.FIRST_DENIAL_FREES.mutant.search(getClass(), mistake.name(), classes))
                .isPresent();
    }

    /** Runs in the class loader that has the changed class. The name is that of a {@link Mutation} or a {@link ClientMistake}. */
    public static Optional<Long> search(String name) {
        return Arrays.stream(ClientMistake.values())
                .filter(mistake -> mistake.name().equals(name))
                .map(HarmSearch::with)
                .findFirst()
                .orElseGet(() -> Mutation.valueOf(name).search)
                .firstSeed();
    }
}
