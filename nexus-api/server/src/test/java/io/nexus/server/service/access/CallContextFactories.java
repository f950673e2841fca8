package io.nexus.server.service.access;

import io.nexus.server.service.CommandIds;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.statemachine.model.Credential;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/** Creates a {@link CallContextFactory} with defaults for the values that most tests do not vary. */
public final class CallContextFactories {
    private CallContextFactories() {}

    public static CallContextFactory of(PoolDirectory directory, PoolResolver resolver, CommandIds ids) {
        return new CallContextFactory(
                directory,
                resolver,
                ids,
                List::of,
                new RevocationFence(
                        new RevocationFence.Sources(
                                List::of, () -> 0, List::of, InstantSource.system(), System::nanoTime),
                        Duration.ZERO));
    }

    public static CallContextFactory of(
            PoolDirectory directory, PoolResolver resolver, CommandIds ids, Supplier<List<Credential>> credentials) {
        return new CallContextFactory(
                directory,
                resolver,
                ids,
                credentials,
                new RevocationFence(
                        new RevocationFence.Sources(
                                List::of, () -> 0, List::of, InstantSource.system(), System::nanoTime),
                        Duration.ZERO));
    }
}
