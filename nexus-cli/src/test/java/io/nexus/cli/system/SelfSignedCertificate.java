package io.nexus.cli.system;

import io.nexus.cli.system.lab.Shell;
import java.nio.file.Path;

/** A certificate for {@code localhost} that is its own CA, for the TLS of third-party programs. */
record SelfSignedCertificate(Path file, Path key) {
    static SelfSignedCertificate create(Path dir) {
        SelfSignedCertificate created = new SelfSignedCertificate(dir.resolve("tls.crt"), dir.resolve("tls.key"));
        Shell.run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=localhost",
                "-out",
                created.file.toString(),
                "-keyout",
                created.key.toString());
        return created;
    }
}
