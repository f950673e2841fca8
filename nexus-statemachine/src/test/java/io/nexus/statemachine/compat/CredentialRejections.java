package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand.AdminGuard;
import io.nexus.statemachine.command.CredentialCommand.CreateCredential;
import io.nexus.statemachine.command.CredentialCommand.ExpireCredential;
import io.nexus.statemachine.command.CredentialCommand.RestoreCredential;
import io.nexus.statemachine.command.CredentialCommand.RevokeCredential;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Credential.Kind;
import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.CredentialRules;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Makes a newly bootstrapped meta group store each rejection of a credential command. */
final class CredentialRejections {
    private static final AdminGuard GUARD = new AdminGuard(false, List.of());

    /** One for each message of the address parser, which the rules for networks pass on. */
    private static final List<String> INVALID_NETWORKS = List.of(
            "",
            "host",
            "[::1]/128",
            "fe80::1%eth0/64",
            "10.0.0.0",
            "10.0.0.1",
            "2001:db8::",
            "10.0.0.0/33",
            "10.0.0.1/24",
            "10.0.0/24",
            "10.0.0.x/24",
            "10.0.0.01/32",
            "10.0.0.256/32",
            "2001:DB8::/32",
            "1::2::3/128",
            "1:2:3/48",
            "1:2:3:4::5:6:7:8/128",
            "2001:xyz::/32",
            "::1.2.3/128",
            "::ffff:10.0.0.1/128");

    private final CommandScript script;

    CredentialRejections(CommandScript script) {
        this.script = script;
    }

    void run() {
        fields();
        conflicts();
        expiryAndRevocation();
        restores();
    }

    private void fields() {
        script.reject(new CreateCredential(key("k", 1), Expiry.at(1)));
        script.reject(create(key("no spaces", 1)));
        script.reject(create(key("config-1", 1)));
        script.reject(create(key(Role.BNG, Limits.NONE, CredentialRules.RATE_LIMIT_MAX + 1)));
        script.reject(create(key(Role.ADMIN, new Limits(List.of("p"), List.of(), List.of(), Grants.NONE, ""), 0)));
        script.reject(
                create(new Credential("k", Kind.NETWORK, List.of("10.0.0.0/8"), Role.ADMIN, Limits.NONE, 0, 0, 0, 0)));
        script.reject(create(credential("k", Kind.API_KEY, "no hash")));
        script.reject(create(credential("k", Kind.CERTIFICATE, "")));
        script.reject(create(credential("k", Kind.NETWORK)));
        INVALID_NETWORKS.forEach(network -> script.reject(create(credential("k", Kind.NETWORK, network))));
        for (Limits limits : List.of(
                new Limits(
                        Collections.nCopies(CredentialRules.LIST_MAX + 1, "p"), List.of(), List.of(), Grants.NONE, ""),
                new Limits(List.of(), List.of("x".repeat(65)), List.of(), Grants.NONE, ""),
                new Limits(List.of(), List.of(), List.of("i", "i"), Grants.NONE, ""))) {
            script.reject(create(key(Role.BNG, limits, 0)));
        }
        Grants singleReplica = new Grants(List.of(), List.of(), true);
        script.reject(create(key(Role.BNG, new Limits(List.of("p"), List.of(), List.of(), singleReplica, ""), 0)));
        for (Grants grants : List.of(
                new Grants(List.of("host"), List.of(), false), new Grants(List.of(), List.of("no spaces"), false))) {
            script.reject(create(key(Role.PROVISIONER, new Limits(List.of("p"), List.of(), List.of(), grants, ""), 0)));
        }
    }

    private void conflicts() {
        Map<Kind, String> verifiers =
                new TreeMap<>(Map.of(Kind.API_KEY, hash(1), Kind.CERTIFICATE, "bng-1", Kind.NETWORK, "10.0.0.0/8"));
        verifiers.forEach((kind, verifier) -> {
            script.accept(create(credential("first", kind, verifier)));
            script.reject(create(key("first", 2)));
            script.reject(create(credential("second", kind, verifier)));
            script.accept(new RevokeCredential("first", GUARD));
        });
        script.reject(create(key("second", 1)));
    }

    private void expiryAndRevocation() {
        script.reject(new ExpireCredential("missing", Expiry.NEVER, GUARD));
        script.reject(new RevokeCredential("missing", GUARD));
        script.reject(new ExpireCredential("first", Expiry.NEVER, GUARD));
        String configured = Credential.configuredAdmin(hash(3)).name();
        script.reject(new ExpireCredential(configured, Expiry.NEVER, new AdminGuard(false, List.of(hash(3)))));
        script.accept(create(key(Role.ADMIN, Limits.NONE, 0)));
        script.reject(new ExpireCredential("k", Expiry.after(1_000), GUARD));
        script.reject(new RevokeCredential("k", GUARD));
    }

    private void restores() {
        script.accept(create(key("live", 4)));
        script.accept(new RestoreCredential(key("live", 4).withTimes(script.nowMillis(), 0, 0)));
        script.reject(new RestoreCredential(key("live", 4).withTimes(1, 0, 2)));
        script.reject(new RestoreCredential(key("live", 4).withTimes(1, 0, 0)));
        script.reject(new RestoreCredential(key("first", 1).withTimes(1, 0, 0)));
    }

    private static Command create(Credential credential) {
        return new CreateCredential(credential, Expiry.NEVER);
    }

    private static Credential key(String name, int number) {
        return credential(name, Kind.API_KEY, hash(number));
    }

    private static Credential key(Role role, Limits limits, int rateLimit) {
        return new Credential("k", Kind.API_KEY, List.of(hash(9)), role, limits, rateLimit, 0, 0, 0);
    }

    private static Credential credential(String name, Kind kind, String... verifiers) {
        return new Credential(name, kind, List.of(verifiers), Role.BNG, Limits.NONE, 0, 0, 0, 0);
    }

    static String hash(int number) {
        return HexFormat.of().toHexDigits(number).repeat(8);
    }
}
