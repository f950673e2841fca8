package io.nexus.cli.transfer.timer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.transfer.timer.TimerConfig.Bng;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimerConfigFileTest {
    private static final Path EXAMPLE = Path.of("../conf/bngs.yaml");

    @TempDir
    Path dir;

    private TimerConfig read(String text) throws IOException {
        return TimerConfigFile.read(Files.writeString(dir.resolve("bngs.yaml"), text));
    }

    @Test
    void shippedExample_hasThePeriodOfTheShippedTimer() throws IOException {
        TimerConfig config = TimerConfigFile.read(EXAMPLE);

        assertThat(Files.readAllLines(Path.of("../scripts/nexus-bng-sync.timer")))
                .contains("OnUnitActiveSec=" + config.period().toMinutes() + "min");
        assertThat(config.bngs())
                .extracting(Bng::label)
                .containsExactly("bng-1", "bng-2 (homes)", "bng-2 (fibre)", "192.0.2.13 (default)");
        assertThat(config.bngs())
                .extracting(bng -> bng.commandTimeout().toSeconds())
                .containsExactly(150L, 150L, 150L, 60L);
        assertThat(read("\ufeff" + Files.readString(EXAMPLE).replace("\n", "\r\n")))
                .isEqualTo(config);
    }

    @Test
    void arguments_keepTheirSpelling() throws IOException {
        assertThat(read("period: 1d\nbngs: [{name: 007, command: [ssh, -p, 022, true, null, 1.10]}]")
                        .bngs())
                .containsExactly(new Bng(
                        "007",
                        List.of("ssh", "-p", "022", "true", "null", "1.10"),
                        List.of(),
                        "",
                        Duration.ofMinutes(10),
                        ""));
    }

    /** A semicolon stands for a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '# nothing'                                                   | : is empty
            bngs: [{name: a, command: [x]}]                               | :1:1 period: this key is required
            period: 9s;bngs: [{name: a, command: [x]}]                    | :1:9 period: must be between 10 s and 1 d
            period: often;bngs: [{name: a, command: [x]}]                 | :1:9 period: expected whole seconds
            period: 5m;bngs: []                                           | :2:7 bngs: expected a list of BNGs
            period: 5m;bngs:;- a                                          | :3:3 bngs[0]: expected the keys name, command
            period: 5m;bngs:;- name: a                                    | :3:3 bngs[0].command: this key is required
            period: 5m;bngs:;- name:;  command: [x]                       | :3:8 bngs[0].name: the value is empty
            period: 5m;bngs:;- name: a;  command: ssh a                   | :4:12 bngs[0].command: expected a list of arguments
            period: 5m;bngs:;- name: a;  command: [ssh, a: b]             | :4:18 bngs[0].command: expected text
            period: 5m;bngs:;- name: a;  command: [x];  pool: [p]         | :5:3 bngs[0].pool: unknown key; did you mean pools?
            period: 5m;bngs:;- name: a;  command: [x];  pools: [a b]      | :5:11 bngs[0].pools:
            period: 5m;bngs:;- name: a;  command: [x];  command: [y]      | :5:3 bngs[0].command: duplicate key
            period: 1m;bngs:;- name: a;  command: [x];  command_timeout: 31s | :5:20 bngs[0].command_timeout: must be between 1 s and 30 s
            period: 5m;bngs:;- {name: a, command: [x]};- {name: a, command: [y], pools: [p]} | :4:3 bngs[1].name: an earlier entry
            period: 5m;bngs:;- name: !env NAME                            | :3:9 Nexus does not evaluate tags
            period: 5m;bngs:;- name: a;  command:;  - ssh;   - a          | :6:4 YAML joins this line
            period: 5m;---;period: 1m                                     | :3:1 this file can have only one document
            period: 5m;bngs: [                                            | :2:8 not valid YAML
            """)
    void error_namesTheFileTheLineAndTheField(String text, String expected) {
        assertThatThrownBy(() -> read(text.replace(';', '\n')))
                .isInstanceOf(CommandException.class)
                .hasMessageStartingWith(dir.resolve("bngs.yaml") + expected);
    }

    @Test
    void mergeKey_andSystemdsSpellingOfAPeriod_areRead() throws IOException {
        TimerConfig config = read("""
                period: 5min
                bngs:
                - &first {name: a, command: [x], command_timeout: 1 min}
                - {<<: *first, name: b}
                """);

        assertThat(config.period()).hasMinutes(5);
        assertThat(config.bngs().get(1))
                .isEqualTo(new Bng("b", List.of("x"), List.of(), "", Duration.ofMinutes(1), ""));
    }
}
