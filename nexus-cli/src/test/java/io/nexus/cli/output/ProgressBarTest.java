package io.nexus.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How much a long command says of how far it is. */
final class ProgressBarTest {
    private final StringWriter text = new StringWriter();
    private long millis = Long.MAX_VALUE / 1_000_000 - 500; // the clock's origin is anywhere

    private ProgressBar bar(boolean terminal, long total) {
        return new ProgressBar(
                new PrintWriter(text), terminal, "import", total, () -> TimeUnit.MILLISECONDS.toNanos(1) * millis);
    }

    private List<String> lines() {
        return text.toString().lines().toList();
    }

    @Test
    void withoutATerminal_whatTakesLessThanASecond_saysNothing() {
        ProgressBar bar = bar(false, 14);
        for (int row = 1; row <= 14; row++) {
            millis += 70;
            bar.update(row, "");
        }
        bar.done("20/s");

        assertThat(text.toString()).isEmpty();
    }

    @Test
    void withoutATerminal_aLineComesEveryTenSeconds_andTheLast() {
        ProgressBar bar = bar(false, 250);
        for (int row = 1; row <= 250; row++) {
            millis += 100;
            bar.update(row, "row " + row);
        }
        bar.done("10/s");

        assertThat(lines()).hasSize(4);
        assertThat(lines().get(0)).endsWith("4 %  row 10");
        assertThat(lines().get(1)).endsWith("44 %  row 110");
        assertThat(lines().get(2)).endsWith("84 %  row 210");
        assertThat(lines().get(3)).endsWith("100 %  10/s");
    }

    @Test
    void result_isToldHoweverSoonItIsThere() {
        bar(false, 3).result("ready");

        assertThat(lines()).singleElement().asString().endsWith("100 %  ready");
    }

    @Test
    void onATerminal_oneLineIsRedrawn() {
        ProgressBar bar = bar(true, 10);
        bar.update(1, "");
        bar.update(2, "");
        bar.update(10, "");
        bar.done("");

        assertThat(text.toString().split("\r", -1)).hasSize(4);
        assertThat(text.toString()).containsOnlyOnce("\n").doesNotContain(" 20 %");
    }
}
