package io.nexus.cli.output;

import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Ansi.Style;

/** Adds ANSI colours to text, or leaves the text unchanged if colours are off. */
public record Colors(boolean on) {
    /** Enables colours only on a terminal that supports them, and never if {@code NO_COLOR} is set. */
    public static Colors detect() {
        return new Colors(Terminal.isAttached() && Ansi.AUTO.enabled() && !"dumb".equals(System.getenv("TERM")));
    }

    public String bold(String text) {
        return wrap(Style.bold, text);
    }

    public String green(String text) {
        return wrap(Style.fg_green, text);
    }

    public String red(String text) {
        return wrap(Style.fg_red, text);
    }

    private String wrap(Style style, String text) {
        return on ? style.on() + text + Style.reset.on() : text;
    }
}
