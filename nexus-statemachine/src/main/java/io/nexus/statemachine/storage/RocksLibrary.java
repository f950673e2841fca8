package io.nexus.statemachine.storage;

import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Loads RocksDB's native library: from {@code java.library.path} if it is there, and otherwise from RocksDB's jar. */
final class RocksLibrary {
    private RocksLibrary() {}

    /**
     * Loads the library. This must precede the use of any RocksDB class, whose initializer would unpack the library to
     * the default directory.
     *
     * @param directory receives the library from the jar; null for the default directory
     */
    static void load(@Nullable Path directory) throws IOException {
        if (directory != null) {
            PrivateFiles.createDirectories(directory);
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } catch (UnsatisfiedLinkError | RuntimeException e) {
                throw explain(directory, e);
            }
        }
        RocksDB.loadLibrary();
    }

    private static StorageFailureException explain(Path directory, Throwable failure) {
        String file = Environment.getJniLibraryFileName("rocksdb");
        String searchPath = System.getProperty("java.library.path", "");
        if (RocksDB.class.getResource("/" + file) != null) {
            return new StorageFailureException(
                    "cannot load RocksDB's native library from " + directory
                            + ". If that file system is mounted noexec,"
                            + " install the Debian package or the tarball, or extract " + file
                            + " from the rocksdbjni jar into java.library.path (" + searchPath + ")",
                    failure);
        }
        return new StorageFailureException(
                "cannot load RocksDB's native library " + file + " from java.library.path (" + searchPath
                        + "). Install the package for " + System.getProperty("os.name") + " on "
                        + System.getProperty("os.arch")
                        + " and the C++ runtime library, and start the node with bin/nexus",
                failure);
    }
}
