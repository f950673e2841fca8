package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand.AdminGuard;
import io.nexus.statemachine.command.CredentialCommand.CreateCredential;
import io.nexus.statemachine.command.CredentialCommand.ExpireCredential;
import io.nexus.statemachine.command.CredentialCommand.RestoreCredential;
import io.nexus.statemachine.command.CredentialCommand.RevokeCredential;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.CredentialAccepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Kind;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The fixture applies each batch a second time on a reloaded engine, so every case also checks determinism. */
final class CredentialRegistryTest {
    private static final AdminGuard GUARD = new AdminGuard(false, List.of());
    private static final AdminGuard FORCE = new AdminGuard(true, List.of());

    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    @Test
    void create_takesItsTimesFromTheLog_andCanBeRepeated() {
        CreateCredential create = new CreateCredential(key("a", 1), Expiry.after(500));
        Credential stored = key("a", 1).withTimes(2_000, 2_500, 0);
        assertThat(at(2_000, create)).isEqualTo(new CredentialAccepted(true, stored));
        assertThat(at(2_100, create)).isEqualTo(new CredentialAccepted(false, stored));
        assertThat(catalogue.last().updates()).isEmpty();
        assertThat(stored.toString()).doesNotContain(hash(1));
    }

    @Test
    void namesAndVerifiers_belongToOneLiveCredential() {
        accept(create(key("a", 1)));
        accept(create(credential("lan", Kind.NETWORK, Role.BNG, "10.0.0.0/8", "2001:db8::/32")));
        reject(create(key("a", 2)), Reason.CREDENTIAL_EXISTS);
        reject(create(credential("b", Kind.SIGNING_KEY, Role.BNG, hash(1))), Reason.CREDENTIAL_EXISTS);
        reject(create(credential("b", Kind.NETWORK, Role.READER, "2001:db8::/32")), Reason.CREDENTIAL_EXISTS);
        accept(create(credential("b", Kind.NETWORK, Role.READER, "10.0.0.0/9")));
    }

    @Test
    void revocation_isPermanentForTheKey_butFreesNameAndCommonName() {
        accept(create(key("a", 1)));
        Credential revoked = accept(new RevokeCredential("a", GUARD));
        assertThat(revoked.revokedMillis()).isEqualTo(1_000);
        assertThat(at(2_000, new RevokeCredential("a", GUARD))).isEqualTo(new CredentialAccepted(false, revoked));
        reject(new ExpireCredential("a", Expiry.NEVER, GUARD), Reason.CREDENTIAL_REFUSED);
        reject(create(key("a", 1)), Reason.CREDENTIAL_REFUSED);
        reject(create(key("b", 1)), Reason.CREDENTIAL_REFUSED);
        accept(create(key("a", 2)));
        reject(new RevokeCredential("nobody", GUARD), Reason.NO_SUCH_RECORD);

        Credential certificate = credential("c", Kind.CERTIFICATE, Role.READER, "portal");
        accept(create(certificate));
        accept(new RevokeCredential("c", GUARD));
        assertThat(accept(create(certificate)).isRevoked()).isFalse();
    }

    @Test
    void expiry_canBeSetAndRemoved() {
        accept(create(key("a", 1)));
        assertThat(accept(new ExpireCredential("a", Expiry.after(0), GUARD)).isExpired(1_000))
                .isTrue();
        assertThat(accept(new ExpireCredential("a", Expiry.at(7_000), GUARD)).expiresMillis())
                .isEqualTo(7_000);
        assertThat(accept(new ExpireCredential("a", Expiry.NEVER, GUARD)).expiresMillis())
                .isZero();
        reject(new CreateCredential(key("b", 2), Expiry.at(999)), Reason.INVALID_FIELD);
    }

    @Test
    void invalidCredentials_areRejectedWithTheirField() {
        Limits pool = new Limits(List.of("p"), List.of(), List.of(), Grants.NONE, "");
        List<String> many = IntStream.range(0, 65).mapToObj(i -> "p" + i).toList();
        assertInvalid(key("", 1), "name");
        assertInvalid(key("config-1", 1), "name");
        assertInvalid(credential("a", Kind.API_KEY, Role.BNG, "nxk_0123456789"), "key_hash");
        assertInvalid(credential("a", Kind.CERTIFICATE, Role.BNG, "line\nbreak"), "common_name");
        assertInvalid(credential("a", Kind.NETWORK, Role.BNG), "networks");
        assertInvalid(credential("a", Kind.NETWORK, Role.BNG, "2001:DB8::/32"), "networks");
        assertInvalid(credential("a", Kind.NETWORK, Role.ADMIN, "10.0.0.0/8"), "role");
        assertInvalid(limited(Role.ADMIN, pool), "role");
        assertInvalid(limited(Role.BNG, new Limits(many, List.of(), List.of(), Grants.NONE, "")), "pools");
        assertInvalid(limited(Role.BNG, new Limits(List.of(), List.of(""), List.of(), Grants.NONE, "")), "spaces");
    }

    @Test
    void lastUsableAdmin_needsForce() {
        accept(create(credential("a", Kind.API_KEY, Role.ADMIN, hash(1))));
        accept(new CreateCredential(credential("b", Kind.API_KEY, Role.ADMIN, hash(2)), Expiry.at(5_000)));
        reject(new ExpireCredential("a", Expiry.at(6_000), GUARD), Reason.CREDENTIAL_REFUSED);
        accept(new ExpireCredential("a", Expiry.at(4_000), GUARD));
        accept(new RevokeCredential("a", GUARD));
        reject(new RevokeCredential("b", GUARD), Reason.CREDENTIAL_REFUSED);
        accept(new ExpireCredential("b", Expiry.at(9_000), GUARD));
        accept(new RevokeCredential("b", FORCE));
    }

    @Test
    void configuredKey_countsAsAnAdmin_untilItIsRevoked() {
        AdminGuard guard = new AdminGuard(false, List.of(hash(9)));
        String name = Credential.configuredAdmin(hash(9)).name();
        reject(new RevokeCredential(name, guard), Reason.CREDENTIAL_REFUSED);
        reject(new ExpireCredential(name, Expiry.after(0), guard), Reason.CREDENTIAL_REFUSED);
        accept(create(credential("a", Kind.API_KEY, Role.ADMIN, hash(1))));
        accept(new ExpireCredential("a", Expiry.after(5), guard));

        Credential row = accept(new RevokeCredential(name, guard));
        assertThat(row).isEqualTo(Credential.configuredAdmin(hash(9)).withTimes(0, 0, 1_000));
        assertThat(catalogue.apply(new RevokeCredential(name, guard))).isEqualTo(new CredentialAccepted(false, row));
        reject(new RevokeCredential("a", guard), Reason.CREDENTIAL_REFUSED);
    }

    @Test
    void atTheLimit_theOldestRevokedRowMakesRoom_exceptThatOfAConfiguredKey() {
        String configured = hash(20_000);
        accept(new RevokeCredential(
                Credential.configuredAdmin(configured).name(), new AdminGuard(true, List.of(configured))));
        catalogue.applyAt(
                1_000,
                IntStream.range(1, CredentialRegistry.CREDENTIALS_MAX)
                        .<Command>mapToObj(i -> create(key("k" + i, i)))
                        .toList());
        reject(create(key("more", 30_000)), Reason.CREDENTIAL_REFUSED);
        at(2_000, new RevokeCredential("k7", GUARD));
        at(3_000, new RevokeCredential("k3", GUARD));
        reject(new RestoreCredential(key("more", 30_000)), Reason.CREDENTIAL_REFUSED);
        accept(create(key("more", 30_000)));
        assertThat(catalogue.last().updates())
                .filteredOn(update -> update.after() == null)
                .singleElement()
                .extracting(update -> CatalogueKeys.credentialNumber(update.key()))
                .isEqualTo(8L);
    }

    @Test
    void signingKeys_areLimited() {
        catalogue.applyAt(
                1_000,
                IntStream.range(0, CredentialRegistry.SIGNING_KEYS_MAX)
                        .<Command>mapToObj(i -> create(credential("s" + i, Kind.SIGNING_KEY, Role.BNG, hash(i))))
                        .toList());
        Command more = create(credential("more", Kind.SIGNING_KEY, Role.BNG, hash(500)));
        reject(more, Reason.CREDENTIAL_REFUSED);
        accept(new RevokeCredential("s0", GUARD));
        accept(more);
    }

    @Test
    void restore_keepsTimes_andNeverChangesAStoredCredential() {
        Credential live = key("a", 1).withTimes(10, 20, 0);
        Credential predecessor = key("a", 2).withTimes(1, 0, 5);
        assertThat(accept(new RestoreCredential(live))).isEqualTo(live);
        assertThat(accept(new RestoreCredential(predecessor))).isEqualTo(predecessor);
        assertThat(catalogue.apply(new RestoreCredential(live))).isEqualTo(new CredentialAccepted(false, live));
        reject(new RestoreCredential(live.withTimes(10, 0, 0)), Reason.CREDENTIAL_REFUSED);
        reject(new RestoreCredential(live.withTimes(10, 20, 15)), Reason.CREDENTIAL_REFUSED);
        reject(new RestoreCredential(key("a", 3)), Reason.CREDENTIAL_EXISTS);
        accept(new RevokeCredential("a", GUARD));
        reject(new RestoreCredential(live), Reason.CREDENTIAL_REFUSED);

        accept(create(credential("new", Kind.CERTIFICATE, Role.BNG, "portal")));
        accept(new RevokeCredential("new", GUARD));
        Credential old = credential("old", Kind.CERTIFICATE, Role.BNG, "portal").withTimes(10, 0, 0);
        reject(new RestoreCredential(old), Reason.CREDENTIAL_REFUSED);
    }

    @Test
    void load_detectsTwoLiveRowsWithOneName() {
        accept(create(key("a", 1)));
        catalogue.rows.commit(
                List.of(new RowUpdate(CatalogueKeys.credential(2), null, CredentialCodec.encode(key("a", 2)))));
        assertThatThrownBy(() -> new CatalogueEngine().load(catalogue.rows, null))
                .isInstanceOf(InvariantBrokenException.class);
    }

    private Outcome at(long millis, Command command) {
        return catalogue.applyAt(millis, List.of(command)).get(0);
    }

    private Credential accept(Command command) {
        Outcome outcome = catalogue.apply(command);
        assertThat(outcome).isInstanceOf(CredentialAccepted.class);
        return ((CredentialAccepted) outcome).credential();
    }

    private Rejected reject(Command command, Reason reason) {
        Outcome outcome = catalogue.apply(command);
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(reason));
        assertThat(catalogue.last().updates()).isEmpty();
        return (Rejected) outcome;
    }

    private void assertInvalid(Credential credential, String field) {
        assertThat(reject(create(credential), Reason.INVALID_FIELD).field()).isEqualTo(field);
    }

    private static Command create(Credential credential) {
        return new CreateCredential(credential, Expiry.NEVER);
    }

    private static Credential key(String name, int number) {
        return credential(name, Kind.API_KEY, Role.BNG, hash(number));
    }

    private static Credential limited(Role role, Limits limits) {
        return new Credential("a", Kind.API_KEY, List.of(hash(1)), role, limits, 0, 0, 0, 0);
    }

    private static Credential credential(String name, Kind kind, Role role, String... verifiers) {
        return new Credential(name, kind, List.of(verifiers), role, Limits.NONE, 0, 0, 0, 0);
    }

    private static String hash(int number) {
        return "%08x".formatted(number).repeat(8);
    }
}
