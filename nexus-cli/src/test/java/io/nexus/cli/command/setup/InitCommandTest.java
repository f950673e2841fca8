package io.nexus.cli.command.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.local.DataDirectories;
import io.nexus.cli.profile.Profile;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.server.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitCommandTest {
    private SetupFixture cluster;
    private Path dir;

    @BeforeEach
    void chooseDirectory(@TempDir Path parent) {
        dir = parent.resolve("my \"cluster\"");
        cluster = new SetupFixture(dir);
    }

    @Test
    void loopbackNodes_getTheirOwnPortsAndDataDirectories() throws Exception {
        String output = cluster.run(0, "init --node n1=127.0.0.1 --node n2=localhost --node null=127.0.0.1:9002");

        assertThat(List.of("n1", "n2", "null"))
                .extracting(node -> cluster.config(node).api().grpcAddr().toString())
                .containsExactly("127.0.0.1:9010", "localhost:9020", "127.0.0.1:9002");
        assertThat(cluster.config("null").cluster().peerId()).isEqualTo("null");
        assertThat(cluster.config("n2").node().dataDir()).isEqualTo(dir.resolve("n2/data"));
        Profile admin = Profile.read(dir.resolve("admin/profile.yaml"));
        assertThat(admin.servers()).containsExactly("127.0.0.1:9010", "localhost:9020", "127.0.0.1:9002");
        assertThat(cluster.config("n1").security().adminKeyHashes()).containsExactly(ApiKeys.hash(admin.apiKey()));
        assertThat(output)
                .contains("nexus serve --config '" + dir + "/n1/config.yaml'")
                .doesNotContain(admin.apiKey());
        for (String secret : List.of("ca.key", "n1/node.key", "admin/profile.yaml")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve(secret))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void kubernetes_writesOneSecretForAllPodsAndServices() throws Exception {
        String output = cluster.run(0, "init --kubernetes ipam --san lb.example.net --segments 4");
        cluster.run(0, "cert renew");

        assertThat(output).contains("kubectl -n ipam create secret generic nexus-tls --from-file='" + dir + "/pods'");
        assertThat(dir.resolve("pods").toFile().list())
                .containsExactlyInAnyOrder("config.yaml", "node.crt", "node.key", "ca.crt", "crl.pem");
        assertThat(cluster.alternativeNames("pods"))
                .contains("nexus-0.nexus", "nexus-8.nexus", "*.nexus.ipam.svc", "nexus", "lb.example.net", "127.0.0.1")
                .contains("nexus-client", "nexus-client.ipam", "nexus-client.ipam.svc.cluster.local")
                .noneMatch(name -> name.toString().startsWith("nexus:node:"));
        Profile admin = Profile.read(dir.resolve("admin/profile.yaml"));
        assertThat(cluster.config("pods").security().adminKeyHashes()).containsExactly(ApiKeys.hash(admin.apiKey()));
        assertThat(cluster.config("pods").cluster().segments()).isEqualTo(4);
    }

    @Test
    void kubernetes_refusesBadInputAndChangesNothing() throws Exception {
        assertThat(cluster.run(2, "init")).contains("either --node");
        assertThat(cluster.run(2, "init --kubernetes ipam --node n1=a.example.net"))
                .contains("either --node");
        assertThat(cluster.run(2, "init --kubernetes a.b")).contains("namespace 'a.b' is invalid");
        assertThat(cluster.run(2, "init --kubernetes ipam --data-dir /data")).contains("Omit --data-dir");
        assertThat(dir).doesNotExist();

        cluster.run(0, "init --kubernetes ipam");
        assertThat(cluster.run(2, "init --kubernetes ipam")).contains("already belongs to a cluster");
        assertThat(cluster.run(2, "init --node n1=a.example.net")).contains("Scale its StatefulSet");
    }

    @Test
    void remoteNodes_haveSelfContainedDirectories() throws Exception {
        cluster.run(
                0, "init --node a=A.example.net --node b=2001:db8::1 --node c=[2001:db8:0::1] --san lb.example.net");

        assertThat(dir.resolve("a").toFile().list())
                .containsExactlyInAnyOrder("config.yaml", "node.crt", "node.key", "ca.crt", "crl.pem");
        assertThat(cluster.alternativeNames("a"))
                .containsExactly("nexus:node:a", "a.example.net", "lb.example.net", "localhost", "127.0.0.1");
        NodeConfig b = cluster.config("b");
        assertThat(b.api().grpcAddr().isWildcard()).isTrue();
        assertThat(b.node().dataDir()).hasToString("/var/lib/nexus");
        assertThat(cluster.config("c").node().dataDir()).hasToString("/var/lib/nexus-c");
        assertThat(b.peerAddresses("machine").all())
                .containsExactly("[2001:db8:0:0:0:0:0:1]:9002", "[2001:db8:0:0:0:0:0:1]:9012", "a.example.net:9002");
    }

    @Test
    void memberWithoutPeerId_getsACertificateForItsHost() throws Exception {
        cluster.run(0, "init --node 192.0.2.1");
        cluster.run(0, "cert renew");

        assertThat(cluster.config("192.0.2.1_9000").nodeName("machine")).isEqualTo("192.0.2.1:9002");
        assertThat(cluster.alternativeNames("192.0.2.1_9000")).containsExactly("192.0.2.1", "localhost", "127.0.0.1");
    }

    @Test
    void secondRun_addsNodesWithTheClusterSettings_andChangesOnlyThePeerLists() throws Exception {
        cluster.run(0, "init --node n1=192.0.2.1 --segments 3 --san *.example.net --data-dir /srv/nexus");
        Files.writeString(
                dir.resolve("n1/config.yaml"),
                Files.readString(dir.resolve("n1/config.yaml")) + "hashring:\n  replication: 5\n");
        Map<Path, String> before = cluster.files();
        String config = Files.readString(dir.resolve("n1/config.yaml"));

        assertThat(cluster.run(0, "init --node n1=192.0.2.1")).contains("Nothing was changed");
        assertThat(cluster.run(2, "init --node n1=192.0.2.9")).contains("already exists at 192.0.2.1:9000");
        assertThat(cluster.run(2, "init --node N1=192.0.2.9")).contains("n1 already has a certificate");
        assertThat(cluster.run(2, "init --node n2=192.0.2.2 --segments 4")).contains("set cluster.segments to 3");
        assertThat(cluster.run(0, "init --node n2=192.0.2.2")).contains("nexus join 192.0.2.1:9000 --token");

        assertThat(Files.readString(dir.resolve("n1/config.yaml")))
                .isEqualTo(config.replace(":9002\"]", ":9002\", \"192.0.2.2:9002\"]"));
        assertThat(cluster.config("n1").cluster().peers())
                .hasSize(2)
                .isEqualTo(cluster.config("n2").cluster().peers());
        Files.writeString(dir.resolve("n1/config.yaml"), config);
        assertThat(cluster.files()).containsAllEntriesOf(before);
        NodeConfig added = cluster.config("n2");
        assertThat(added.peerAddresses("machine").others()).containsExactly("192.0.2.1:9002");
        assertThat(added.cluster().segments()).isEqualTo(3);
        assertThat(added.hashring().replication()).isEqualTo(5);
        assertThat(added.node().dataDir()).hasToString("/srv/nexus/n2");
        assertThat(added.security().adminKeyHashes())
                .isEqualTo(cluster.config("n1").security().adminKeyHashes());
        assertThat(cluster.alternativeNames("n2")).contains("*.example.net");
    }

    @Test
    void secondRun_namesAFileWhosePeerListItCannotUpdate() throws Exception {
        cluster.run(0, "init --node n1=192.0.2.1");
        Path file = dir.resolve("n1/config.yaml");
        String edited = Files.readString(file).replace("[\"192.0.2.1:9002\"]", "\n    - 192.0.2.1");
        Files.writeString(file, edited);

        assertThat(cluster.run(0, "init --node n2=192.0.2.2"))
                .contains("peers: [\"192.0.2.1:9002\", \"192.0.2.2:9002\"]", "n1/config.yaml' yourself");
        assertThat(file).hasContent(edited);
    }

    @Test
    void secondRun_withoutAnyNodeDirectory_doesNotStartAnotherCluster() {
        cluster.run(0, "init --node n1=192.0.2.1");
        DataDirectories.remove(dir.resolve("n1"));

        assertThat(cluster.run(2, "init --node n2=192.0.2.2")).contains("Copy a node's directory back");
    }

    @Test
    void existingCa_signsTheNodesAndLimitsTheirValidity() throws Exception {
        CertificateAuthority own = CertificateAuthority.create("Own", Duration.ofDays(30));
        own.certifiedKey().write(Files.createDirectory(dir).resolve("ca.crt"), dir.resolve("ca.key"));

        cluster.run(0, "init --node n1=192.0.2.1");

        assertThat(own.hasIssued(cluster.certificate("n1/node.crt"))).isTrue();
        assertThat(cluster.certificate("n1/node.crt").getNotAfter().toInstant())
                .isEqualTo(own.certificate().getNotAfter().toInstant());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --node a=h1 --node A=h2                  | listed twice
            --node a=h1 --node Admin=h2              | reserved
            --node ca.key=h                          | reserved
            --node ..=h                              | name '..' is invalid
            --node a/b=h                             | name 'a/b' is invalid
            --node =h                                | name '' is invalid
            --node a=                                | host '' is invalid
            --node a=192.0.2.256                     | is invalid
            --node a=under_score                     | is invalid
            --node a=1::2::3                         | is invalid
            --node a=0.0.0.0                         | wildcard
            --node a=[::]:9000                       | wildcard
            --node a=h:65533                         | from 1 to 65532
            --node a=h:9000 --node b=H:9003          | overlap
            --node a=::1 --node b=h                  | loopback
            --node a=h --san a/b                     | is invalid
            --node a=h --days 0                      | --days
            --node a=h --segments 65                 | --segments
            --node a=h --data-dir data               | absolute
            --node=a --node=b --node=c --node=d --node=e --node=f --node=g --node=h --node=i --node=j | at most 9
            """)
    void badInput_isRefusedBeforeAnythingIsWritten(String arguments, String message) {
        assertThat(cluster.run(2, "init " + arguments)).contains(message);
        assertThat(dir).doesNotExist();
    }
}
