package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the RADIUS guide in a {@link SystemdSandbox}, with Debian's unit and files for FreeRADIUS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
final class RadiusGuideSystemTest {
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final String ADDRESS = "Framed-IP-Address = 100.64.0.2";
    /**
     * The sandbox has no network and already has this build, so {@code apt} only checks its arguments. {@code
     * .ci/packages} tests the installation of the package.
     */
    private static final String PRELUDE = """
            apt() {
              [ "$1 $2 $3" = "install -y ./nexus_%s_amd64.deb" ]
              dpkg --status "${@:4}" >/dev/null
            }
            trap 'kill $!; wait $! || cat trial/n1.log' EXIT
            export NEXUS_COMPILER=quick
            cd /tmp
            """;

    private SystemdSandbox sandbox;
    private String commands;

    @BeforeAll
    void boot(@TempDir Path scratch) throws IOException {
        RadiusServer.requireInstalled();
        commands =
                find("(?s)```sh first-login\n(.*?)```", "docs/guides/radius.md").replace("\\\n", "");
        sandbox = SystemdSandbox.boot(scratch, REPOSITORY);
        // The sandbox hides this machine's units and logs.
        sandbox.write(
                "/etc/systemd/system/freeradius.service",
                Files.readString(Path.of("/lib/systemd/system/freeradius.service")));
        sandbox.run("install -d -o freerad -g freerad /var/log/freeradius; systemctl daemon-reload");
    }

    @AfterAll
    void removeSandbox() throws IOException {
        if (sandbox != null) {
            sandbox.close();
        }
    }

    @Test
    @Order(1)
    void tenCommands_leadToALogin() throws IOException {
        assertThat(commands.lines()).hasSizeLessThanOrEqualTo(10);

        String version = find("\n  <version>(.*)</version>", "pom.xml");
        assertThat(bash(PRELUDE.formatted(version) + commands)).contains("Received Access-Accept", ADDRESS);
    }

    /** Installs the trial's files as the installation page does, and takes the secret as the systemd page does. */
    @Test
    @Order(2)
    void shippedUnit_servesTheSameLogin() throws IOException {
        sandbox.write("/etc/systemd/system/nexus.service", read("scripts/nexus.service"));
        sandbox.write("/etc/nexus/nexus.env", read("conf/nexus.env") + "JAVA_HOME=/opt/java\nNEXUS_COMPILER=quick\n");
        sandbox.write(
                "/etc/systemd/system/nexus.service.d/secret.conf",
                "[Service]\n" + find("`(LoadCredential=.*?)`", "docs/operations/systemd.md") + "\n");
        sandbox.run("""
                id nexus || useradd --system --user-group nexus
                mount --make-shared /run  # Credentials need this, and systemd does it only outside containers.
                cd /tmp/trial
                install -d -o nexus /var/lib/nexus
                cp -r n1/data/. /var/lib/nexus && rm -r n1/data && chown -R nexus:nexus /var/lib/nexus
                install -o nexus -g nexus -m 600 -t /etc/nexus n1/*
                chown root:root /etc/nexus/radius.secret
                sed -i '/data_dir:/s|:.*|: /var/lib/nexus|' /etc/nexus/config.yaml
                sed -i '/secret_file:/s|:.*|: %s|' /etc/nexus/radius.yaml
                systemctl daemon-reload
                systemctl start nexus
                NEXUS_PROFILE=admin/profile.yaml nexus status --wait 60
                """.formatted(find("`(/run/credentials/.*?)`", "docs/operations/systemd.md")));

        assertThat(bash(commands.substring(commands.lastIndexOf("radclient ")))).contains("Received Access-Accept");
    }

    private String bash(String script) {
        sandbox.write("/tmp/script", script);
        return sandbox.run("bash -e /tmp/script");
    }

    private static String find(String regex, String file) throws IOException {
        Matcher matcher = Pattern.compile(regex).matcher(read(file));
        assertThat(matcher.find()).as("%s has %s", file, regex).isTrue();
        return matcher.group(1);
    }

    private static String read(String file) throws IOException {
        return Files.readString(REPOSITORY.resolve(file));
    }
}
