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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
            dns: !include dns.yaml   | 4:8 Nexus does not evaluate tags
            space: !!binary YQ==     | 4:10 Nexus does not evaluate tags
            gateway: 2001:db8::      | 4:21 not valid YAML: mapping values are not allowed here; quote a value that ends with a colon
            range: 10.0.0.2 10.0.0.9 | 4:10 pools[0].range: '10.0.0.2 10.0.0.9' has two addresses; for a range, write a dash
            range: 10.0.0.2-9,10.0.0.20-29 | 4:10 pools[0].range: A pool has one range or subnet.
            range: [10.0.0.2-9]      | 4:10 pools[0].range: expected one value, got a list. A pool has one range
            exclusions: [10.0.0.9/24] | 4:15 pools[0].exclusions: '10.0.0.9/24' has host bits set; did you mean 10.0.0.0/24? For that one address, write 10.0.0.9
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
                "pools: {id: a}"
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

    @ParameterizedTest
    @ValueSource(strings = {" - 10.0.0.200", " -10.0.0.200", "   - 200"})
    void listEntryThatIsIndentedTooFar_doesNotBecomeARange(String entry) {
        assertThatThrownBy(() -> read(POOL + "  exclusions:\n  - 10.0.0.2\n  " + entry))
                .hasMessageContainingAll("p.yaml:6:", "YAML joins this line");
    }

    @Test
    void severalDocuments_wrappedText_andStandardTags_areRead() throws IOException {
        DesiredConfig config = read("""
                ---
                pools: [{id: !!str 1, cidr: 10.0.0.0/24}]
                ---
                pools:
                - id: b
                  cidr: 10.0.1.0/24
                  metadata:
                    note: a long
                      text
                ---
                """);

        assertThat(config.pools).containsOnlyKeys("1", "b");
        assertThat(config.pools.get("b").value().metadata()).containsEntry("note", "a long text");
    }

    @Test
    void aliases_areLimitedByWhatTheyRepeat() throws IOException {
        String entries =
                IntStream.range(0, 4_000).mapToObj(i -> "k" + i + ": v").collect(Collectors.joining(", "));
        assertThatThrownBy(() -> read("pools:\n- &p {id: a, metadata: {" + entries + "}}\n" + "- *p\n".repeat(4_000)))
                .hasMessageMatching("(?s).*p.yaml:\\d+:3 the aliases up to here repeat more than 8 MiB.*");

        String pools = IntStream.range(0, 5_000)
                .mapToObj(i -> "- {<<: *p, id: p" + i + "}\n")
                .collect(Collectors.joining());
        assertThat(read("pools:\n- &p {id: a, cidr: 10.0.0.0/24}\n" + pools).pools)
                .hasSize(5_001);
    }
}
