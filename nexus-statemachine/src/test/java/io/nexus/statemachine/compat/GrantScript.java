package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import java.util.List;

/** Makes the meta group create, revoke and restore credentials with each kind of {@link Grants}, and reject invalid ones. */
final class GrantScript {
    private static final CredentialCommand.AdminGuard GUARD = new CredentialCommand.AdminGuard(false, List.of());
    private static final Grants SINGLE_REPLICA = new Grants(List.of(), List.of(), true);

    private final CommandScript script;

    GrantScript(CommandScript script) {
        this.script = script;
    }

    void run() {
        manage("ranges", ranges("100.64.0.0/16", "red=10.0.0.5-10.0.0.9", "2001:db8::/32"));
        manage("attributes", new Grants(List.of(), List.of("Filter-Id", "Cisco-AVPair"), false));
        manage("single-replica", SINGLE_REPLICA);

        for (String range : List.of(
                "=10.0.0.0/8",
                "no spaces=10.0.0.0/8",
                "red=",
                "10.0.0.9-10.0.0.5",
                "10.0.0.1-2001:db8::",
                "10.0.0.1-x",
                "x-10.0.0.1",
                "10.0.0.1-",
                "10.0.0.1-300",
                "10.0.0.1/8")) {
            script.reject(create(provisioner("invalid", List.of("p"), ranges(range))));
        }
        script.reject(create(provisioner("twice", List.of("p"), ranges("10.0.0.0/8", "10.0.0.0/8"))));
        script.reject(create(provisioner("unlimited", List.of(), SINGLE_REPLICA)));
    }

    /** Needs feature level 4. */
    void bindToGateways() {
        script.accept(new DedupCommand.Once(create(bound("edge", Role.BNG, "bng-1")), 7));
        script.accept(create(bound("edge", Role.BNG, "bng-1")));
        script.reject(create(bound("edge", Role.BNG, "bng-2")));
        script.reject(create(bound("admin", Role.ADMIN, "bng-1")));
        script.reject(create(bound("long", Role.BNG, "b".repeat(65))));
        script.accept(new CredentialCommand.RestoreCredential(
                bound("old", Role.BNG, "bng-1").withTimes(1, 0, 0)));
    }

    private static Credential bound(String name, Role role, String gateway) {
        Credential.Limits limits = new Credential.Limits(List.of(), List.of(), List.of(), Grants.NONE, gateway);
        return new Credential(name, Credential.Kind.CERTIFICATE, List.of(name), role, limits, 0, 0, 0, 0);
    }

    private void manage(String name, Grants grants) {
        Credential credential = provisioner(name, List.of("p"), grants);
        script.accept(new DedupCommand.Once(create(credential), 7));
        script.repeatLast();
        script.accept(create(credential));
        script.reject(create(provisioner(name, List.of("p"), Grants.NONE)));
        script.accept(new CredentialCommand.ExpireCredential(name, Expiry.after(60_000), GUARD));
        script.accept(new CredentialCommand.RevokeCredential(name, GUARD));

        Command restore = new CredentialCommand.RestoreCredential(
                provisioner("old-" + name, List.of("p"), grants).withTimes(1, 0, 0));
        script.accept(restore);
        script.accept(restore);
    }

    private static Grants ranges(String... ranges) {
        return new Grants(List.of(ranges), List.of(), false);
    }

    private static Command create(Credential credential) {
        return new CredentialCommand.CreateCredential(credential, Expiry.NEVER);
    }

    private static Credential provisioner(String name, List<String> pools, Grants grants) {
        Credential.Limits limits = new Credential.Limits(pools, List.of(), List.of(), grants, "");
        return new Credential(name, Credential.Kind.CERTIFICATE, List.of(name), Role.PROVISIONER, limits, 0, 0, 0, 0);
    }
}
