package io.nexus.cli.manual;

import io.nexus.crdt.docs.Markdown;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The targets of a Markdown page's relative links, and the anchors of its headings. */
record PageLinks(List<String> targets, Set<String> anchors) {
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    /** An inline link or image, or the definition of a reference link. */
    private static final Pattern LINK = Pattern.compile("(?m)(?:]\\(|^\\[[^]\n]+]: +)(?![a-z]+:)([^)\\s]+)");

    static PageLinks parse(String markdown) {
        String text = markdown.replaceAll("(?ms)^ *```.*?^ *```$", "");
        Set<String> anchors = new HashSet<>();
        for (MatchResult heading : HEADING.matcher(text).results().toList()) {
            String anchor = Markdown.anchor(heading.group(1));
            String unique = anchor;
            for (int repeat = 1; !anchors.add(unique); repeat++) {
                unique = anchor + "-" + repeat;
            }
        }
        String withoutCodeSpans = text.replaceAll("`[^`]*`", "");
        return new PageLinks(
                LINK.matcher(withoutCodeSpans)
                        .results()
                        .map(link -> link.group(1))
                        .toList(),
                anchors);
    }
}
