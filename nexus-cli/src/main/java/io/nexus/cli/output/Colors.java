package io.nexus.cli.output;

/** Adds ANSI colours to text, or leaves the text unchanged if colours are off. */
public record Colors(boolean on) {
    /** Enables colours only on a terminal that supports them, and never if {@code NO_COLOR} is set. */
    public static Colors detect() {
        return new Colors(
                System.console() != null && System.getenv("NO_COLOR") == null && !"dumb".equals(System.getenv("TERM")));
    }

    public String bold(String text) {
        return wrap("1", text);
    }

    public String green(String text) {
        return wrap("32", text);
    }

    public String yellow(String text) {
        return wrap("33", text);
    }

    public String red(String text) {
        return wrap("31", text);
    }

    private String wrap(String code, String text) {
        return on ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }
}
