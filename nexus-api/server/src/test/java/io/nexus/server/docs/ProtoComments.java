package io.nexus.server.docs;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the comments of a {@code .proto} file, which its compiled descriptor lacks. */
final class ProtoComments {
    private static final Pattern TOKEN =
            Pattern.compile("(message|enum|service|oneof|rpc) (\\w+)|(\\w+) = (?:\\d|\"proto3\")|}");

    /** A comment on its own line continues the previous trailing comment if it is indented this far. */
    private static final int CONTINUATION_INDENT = 12;

    private ProtoComments() {}

    /** Returns the comments by names such as {@code Resync.Reason.TOO_OLD}. The file's own comment is under {@code syntax}. */
    static Map<String, String> parse(String source) {
        Map<String, String> comments = new HashMap<>();
        Deque<String> scopes = new ArrayDeque<>();
        scopes.push("");
        StringBuilder leading = new StringBuilder();
        String name = "";
        for (String line : source.lines().toList()) {
            String[] codeAndComment = line.split("// ?", 2);
            String code = codeAndComment[0];
            for (MatchResult token : TOKEN.matcher(code).results().toList()) {
                if (token.group().equals("}")) {
                    scopes.pop();
                    continue;
                }
                String keyword = token.group(1);
                name = scopes.element() + token.group(keyword == null ? 3 : 2);
                comments.put(name, leading.toString());
                leading.setLength(0);
                if (keyword != null && !keyword.equals("rpc")) {
                    scopes.push(keyword.equals("oneof") ? scopes.element() : name + ".");
                }
            }
            if (codeAndComment.length == 2) {
                String comment = codeAndComment[1] + "\n";
                if (code.isBlank() && code.length() < CONTINUATION_INDENT) {
                    leading.append(comment);
                } else {
                    comments.merge(name, comment, String::concat);
                }
            }
        }
        return comments;
    }
}
