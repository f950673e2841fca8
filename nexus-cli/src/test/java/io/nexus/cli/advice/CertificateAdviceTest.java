package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of the commands that change the directory of {@code nexus init}. They contact no node. */
final class CertificateAdviceTest {
    private final OperatorShell nexus = new OperatorShell("", "");
    private String directory = "";

    @TempDir
    Path dir;

    @BeforeEach
    void init() throws IOException {
        directory = "'" + dir.resolve("prod") + "'";
        nexus.ok("nexus init --node n1=127.0.0.1 --dir " + directory);
    }

    @AfterEach
    void verify(TestInfo test) {
        nexus.verifyFollowed(test);
    }

    @Test
    @FollowsAdvice("AuthorityRotation: cert rotate-ca")
    void stepOutOfOrder_namesTheMissingOne() throws IOException {
        for (String step : new String[] {"reissue", "trust"}) {
            String command = "nexus cert rotate-ca " + step + " --dir " + directory;

            nexus.follow(nexus.refused(command), "cert rotate-ca", "DIR", directory);

            nexus.ok(command);
        }
    }

    @Test
    @FollowsAdvice("NodePlanner: cert renew")
    void movedNode_getsItsNewHostIntoItsCertificate() throws Exception {
        String refusal = nexus.refused("nexus init --node n1=127.0.0.2 --dir " + directory);

        nexus.follow(refusal, "cert renew", "HOST", "127.0.0.2", "DIR", directory);

        try (InputStream file = Files.newInputStream(dir.resolve("prod/n1/node.crt"))) {
            X509Certificate renewed =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
            assertThat(renewed.getSubjectAlternativeNames()).anyMatch(name -> name.contains("127.0.0.2"));
        }
    }
}
