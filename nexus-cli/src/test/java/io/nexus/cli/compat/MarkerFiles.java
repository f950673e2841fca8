package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.nexus.cluster.membership.identity.DataDirectory;
import io.nexus.cluster.membership.identity.FormerMembership;
import io.nexus.cluster.raft.workaround.RaftLogRepair;
import io.nexus.statemachine.ratis.StoreAheadFlag;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A directory with the markers: files that carry a restriction across a restart. A healthy single node has none, so this
 * class calls the code that writes them.
 */
record MarkerFiles(Path directory) {
    static final String REMOVAL = "node Zürich-1 was removed";

    void create() throws IOException, ReflectiveOperationException {
        // The log's only entry announces 100 bytes, none of which reached the disk.
        Path log = Files.createDirectories(group().resolve("current")).resolve("log_inprogress_0");
        Files.write(log, Arrays.copyOf(("RaftLog1" + (char) 100).getBytes(US_ASCII), 16));
        RaftLogRepair.repair(group(), 1, -1);

        Constructor<StoreAheadFlag> flag = StoreAheadFlag.class.getDeclaredConstructor(Path.class);
        flag.setAccessible(true);
        invokeMethod(StoreAheadFlag.class.getDeclaredMethod("set"), flag.newInstance(group()));

        formerMembership().update(REMOVAL, -1);
    }

    /** Returns the directory of a Raft group. */
    Path group() {
        return directory.resolve("group");
    }

    /** Returns the path at which the build on the class path looks for the marker of a torn append. */
    Path tornAppend() throws ReflectiveOperationException {
        return (Path)
                invokeMethod(RaftLogRepair.class.getDeclaredMethod("tornAppendMarker", Path.class), null, group());
    }

    FormerMembership formerMembership() {
        return new FormerMembership(new DataDirectory(directory).formerMemberMarker(), () -> 0);
    }
}
