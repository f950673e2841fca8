package io.nexus.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.common.CommandException;
import io.nexus.statemachine.model.PoolSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads configuration files without a cluster. */
final class ConfigFilesTest {
    private static final String POOL = "pools:\n- id: a\n  cidr: 10.0.0.0/24\n";

    @TempDir
    Path dir;

    private DesiredConfig read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private DesiredConfig read(byte[] bytes) throws IOException {
        return new DesiredConfig(ConfigFiles.read(List.of(Files.write(dir.resolve("p.yaml"), bytes))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ttl: 60                  | 4:3 pools[0].ttl: unknown field; did you mean default_ttl_seconds?
            holdSeconds: 60          | 4:3 pools[0].holdSeconds: unknown field; did you mean hold_seconds?
            exclude: [10.0.0.9]      | 4:3 pools[0].exclude: unknown field; did you mean exclusions?
            gatway: 10.0.0.1         | 4:3 pools[0].gatway: unknown field; did you mean gateway?
            colour: red              | 4:3 pools[0].colour: unknown field; expected one of id, cidr,
            cidr: 10.1.0.0/24        | 4:3 pools[0].cidr: duplicate key
            draining: true           | 4:3 pools[0].draining: is operational state
            gateway: 10.9.0.1        | 4:12 pools[0].gateway: 10.9.0.1 is not inside 10.0.0.0/24
            gateway:                 | 4:11 pools[0].gateway: the value is missing
            dns: 192.0.2.53          | 4:8 pools[0].dns: expected a list
            hold_seconds: 1.5        | 4:17 pools[0].hold_seconds: expected whole seconds
            subscriber_limit: -1     | 4:21 pools[0].subscriber_limit: expected a whole number
            policy: first            | 4:11 pools[0].policy: expected one of rotate, lowest, lru, random
            all_addresses: maybe     | 4:18 pools[0].all_addresses: expected true or false
            prefix_length: 29        | 4:18 pools[0].prefix_length: this pool gives out single addresses
            node: n1                 | 4:9 pools[0].node: only a pool with "replicas: 1" has a node
            """)
    void error_namesFileLineAndField(String line, String message) {
        assertThatThrownBy(() -> read(POOL + "  " + line + "\n"))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("p.yaml:" + message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# nothing\n",
                "pools: &a [*a]",
                "pools: [&a {<<: *a}]",
                "pools: [{<<: 5}]",
                "[1]",
                "pools: {id: a}",
                "pools: []\n---\npools: []"
            })
    void fileWithoutTheExpectedShape_isRefused(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("p.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileSavedOnWindows_isRead(String charset) throws IOException {
        assertThat(read(("\uFEFF" + POOL.replace("\n", "\r\n")).getBytes(charset)).pools)
                .containsOnlyKeys("a");
    }

    @Test
    void mergeKey_sharesSettings_andTextKeepsItsSpelling() throws IOException {
        PoolSpec pool = read("""
                pools:
                - &shared {id: a, cidr: 10.0.0.0/24, hold_seconds: 7d, metadata: {vlan: 010, open: no}}
                - {<<: *shared, id: 007, cidr: 10.0.1.0/24}
                """).pools.get("007").value();

        assertThat(pool.cidr()).hasToString("10.0.1.0/24");
        assertThat(pool.terms().holdSeconds()).isEqualTo(604_800);
        assertThat(pool.metadata()).isEqualTo(Map.of("vlan", "010", "open", "no"));
    }

    @Test
    void duplicateFieldNextToAMergeKey_isRefused() {
        assertThatThrownBy(
                        () -> read(
                                "pools:\n- &s {id: a, cidr: 10.0.0.0/24}\n- {<<: *s, id: b, cidr: 10.1.0.0/24, cidr: 10.2.0.0/24}"))
                .hasMessageContaining("duplicate key");
    }

    @Test
    void directory_isReadWithoutHiddenFiles_andAnIdOccursOnce() throws IOException {
        Files.writeString(dir.resolve("a.yaml"), POOL);
        Files.writeString(dir.resolve("README.md"), "text");
        Files.writeString(Files.createDirectory(dir.resolve(".github")).resolve("ci.yml"), "on: push");
        Path nested = Files.createDirectory(dir.resolve("south")).resolve("b.YML");
        Files.writeString(nested, "groups: [{id: g, pools: [a]}]");

        DesiredConfig config = new DesiredConfig(ConfigFiles.read(List.of(dir)));
        assertThat(config.pools).containsOnlyKeys("a");
        assertThat(config.groups).containsOnlyKeys("g");

        Files.writeString(nested, "groups: [{id: a, pools: [a]}]");
        assertThatThrownBy(() -> new DesiredConfig(ConfigFiles.read(List.of(dir))))
                .hasMessageContainingAll("b.YML:1:15 groups[0].id: the id a is already used at", "a.yaml:2:7");
    }
}
