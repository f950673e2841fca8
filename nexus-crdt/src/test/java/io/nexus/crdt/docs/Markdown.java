package io.nexus.crdt.docs;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Builds the generated part of a page in {@code docs/reference}. Empty paragraphs and tables are omitted. */
public final class Markdown {
    private static final Pattern CODE_SPAN_OR_MARKUP = Pattern.compile("`[^`]*`|([<*\\\\])");

    private final StringBuilder text = new StringBuilder("\n");

    public void heading(int level, String title) {
        paragraph("#".repeat(level) + " " + title);
    }

    public void paragraph(String paragraph) {
        if (!paragraph.isBlank()) {
            text.append(paragraph.strip()).append("\n\n");
        }
    }

    public void codeBlock(String language, String code) {
        paragraph("```" + language + "\n" + code + "\n```");
    }

    public void table(List<List<String>> rows, String... columns) {
        if (!rows.isEmpty()) {
            paragraph(row(List.of(columns)) + "|---".repeat(columns.length) + "|\n"
                    + rows.stream().map(Markdown::row).collect(Collectors.joining()));
        }
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.strip().replaceAll("\\s+", " ").replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** Converts a help text or comment: it keeps code spans, escapes other markup, and links the paths of pages. */
    public static String prose(String plain) {
        return CODE_SPAN_OR_MARKUP
                .matcher(plain)
                .replaceAll(match -> Matcher.quoteReplacement((match.group(1) == null ? "" : "\\") + match.group()))
                .replaceAll("(?<![`/])docs/([\\w/-]+\\.md(#[\\w-]+)?)", "[$1](../$1)");
    }

    public static String code(String text) {
        return "`" + text + "`";
    }

    /** Links to a heading of the same page. */
    public static String link(String heading) {
        return "[" + heading + "](#" + anchor(heading) + ")";
    }

    /** Returns GitHub's anchor for a heading: "Change a node's address" has {@code change-a-nodes-address}. */
    public static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
