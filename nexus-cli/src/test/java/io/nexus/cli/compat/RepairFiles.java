package io.nexus.cli.compat;

import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.replication.records.RecordSalvage;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.MembershipState;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A directory with the files that carry the repair of a corrupt store across a restart. Their names and content come from the
 * build on the class path.
 */
record RepairFiles(Path directory) {
    static final ClusterChanges REMOVAL =
            ClusterChanges.NONE.with("6f9d8a54-0000-4000-8000-000000000001", MembershipState.REMOVED);

    /** The constants of {@link RecordSalvage} that name its markers. */
    static final List<String> SALVAGE_STATES = List.of("PENDING", "INCOMPLETE");

    void create() throws IOException, ReflectiveOperationException {
        for (String state : SALVAGE_STATES) {
            Files.createDirectories(salvageMarker(state).getParent());
            Files.createFile(salvageMarker(state));
        }
        Files.createFile(verificationRequest());
        newestRemovals(REMOVAL);
    }

    Path verificationRequest() {
        return new DataDirectory(directory).verificationRequest();
    }

    /** Returns the marker of a corrupt record store whose salvage is {@code PENDING} or {@code INCOMPLETE}. */
    Path salvageMarker(String state) throws ReflectiveOperationException {
        Field name = RecordSalvage.class.getDeclaredField(state);
        name.setAccessible(true);
        return directory.resolve(state).resolve((String) name.get(null));
    }

    /** Returns the newer of these changes and those in the file {@code removals}, and leaves the result in that file. */
    ClusterChanges newestRemovals(ClusterChanges inStore) throws ReflectiveOperationException {
        Class<?> type = Class.forName("io.nexus.server.node.RemovalFile");
        Constructor<?> constructor = type.getDeclaredConstructor(Path.class);
        constructor.setAccessible(true);
        Executor direct = Runnable::run;
        return (ClusterChanges) invokeMethod(
                type.getDeclaredMethod("newest", ClusterChanges.class, Executor.class),
                constructor.newInstance(new DataDirectory(directory).removals()),
                inStore,
                direct);
    }
}
