package io.nexus.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TerminalTextTest {
    @Test
    void escapesControlsAndKeepsOtherText() {
        String text = "Köln\033[31m\n" + (char) 0x9b + (char) 0x202e + "😀";
        assertThat(TerminalText.escape(text)).isEqualTo("Köln\\u001b[31m\\u000a\\u009b\\u202e😀");
        assertThat(TerminalText.escapeLines("a\r\n\tb")).isEqualTo("a\\u000d\n\tb");
    }

    @Test
    void abbreviatesBetweenCharacters() {
        assertThat(TerminalText.quote("x".repeat(64))).isEqualTo("'" + "x".repeat(64) + "'");
        assertThat(TerminalText.abbreviate("x".repeat(63) + "😀")).isEqualTo("x".repeat(63) + "...");
    }
}
