package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.reader.dhcp.IncludedFiles;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.statemachine.model.Ids;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the fixed addresses of a {@code users} file. An entry begins in the first column with a name and its check
 * items, and its reply items follow on indented lines. Errors quote no text, because any line may hold a password.
 */
final class UsersFile {
    private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|`[^`]*+`";
    private static final String ATTRIBUTE = "&?\\w(?:[\\w./]|[-:](?!=))*+";
    private static final String OPERATOR = "(?:[-:+=!<>^]=|[=!][~*]|[=<>])";
    private static final Pattern NAME = Pattern.compile(QUOTED + "|\\S++");
    private static final Pattern ITEM = Pattern.compile(
            "[\\s,]*+(" + ATTRIBUTE + ")\\s*+" + OPERATOR + "\\s*+(" + QUOTED + "|[^\\s,\"'`#][^\\s,]*+)");
    /** Matches the rest of a line after its items. Group 1 is a backslash that continues the line. */
    private static final Pattern END = Pattern.compile("[\\s,]*+(?:(\\\\)\\s*+|#.*+)?", Pattern.DOTALL);

    private static final Pattern INCLUDE = Pattern.compile("(?i)\\$INCLUDE-?\\s++(" + QUOTED + "|\\S++).*+");
    private static final Pattern FIRST_ENTRY = Pattern.compile("(?i)\\$INCLUDE-?\\s|(?:" + QUOTED
            + "|[^\\s,;]++)\\s++(?:(?:#.*+|\\\\)\\s++)?" + ATTRIBUTE + "\\s*+" + OPERATOR);
    private static final Pattern TYPICAL = Pattern.compile(
            "(?im)^\\$INCLUDE|\\s(?:[\\w-]{1,40}-Password|Auth-Type|Framed-[\\w-]++|Delegated-IPv6-Prefix)\\s*+"
                    + OPERATOR);

    private final RowSink sink;
    private final ReplyItems replies;
    private final IncludedFiles includes;

    private UsersFile(SourceFile file, RowSink sink) {
        this.sink = sink;
        this.replies = new ReplyItems("the reply items", sink);
        this.includes = new IncludedFiles(file, sink);
    }

    static boolean recognizes(String head) {
        String entries =
                head.lines().filter(line -> !END.matcher(line).matches()).collect(Collectors.joining("\n"));
        return FIRST_ENTRY.matcher(entries).lookingAt()
                && TYPICAL.matcher(entries).find();
    }

    static void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        if (!options.columns().isEmpty()) {
            throw new InvalidFileException("A FreeRADIUS users file has no columns. Remove --map.");
        }
        sink.layout(
                new SourceLayout("FreeRADIUS users file", Map.of(), List.of(), Set.of(Trait.SEVERAL_PER_SUBSCRIBER)));
        UsersFile users = new UsersFile(file, sink);
        users.readEntries(new LineReader(file.text(), ""));
        users.replies.finish();
        users.includes.report();
    }

    private void readEntries(LineReader lines) throws IOException {
        String user = null;
        boolean isReply = false;
        boolean isContinued = false;
        for (String line = lines.next(); line != null; line = lines.next()) {
            if (END.matcher(line).matches()) {
                continue;
            }
            Matcher include = INCLUDE.matcher(line);
            if (include.matches()) {
                readInclude(lines.position(), unquoted(include.group(1)));
                user = null;
                isContinued = false;
                continue;
            }
            int start = 0;
            if (!isContinued) {
                Matcher name = NAME.matcher(line);
                isReply = !name.lookingAt();
                if (!isReply) {
                    user = Ids.withLowerCaseRealm(Ids.subscriber(unquoted(name.group())));
                    start = name.end();
                    sink.dismissed(lines.position(), name.group());
                }
            }
            if (user == null) {
                sink.invalid(lines.position(), "", "The line is indented, but no user's entry precedes it.");
            } else {
                isContinued = readItems(lines.position(), line.substring(start), user, isReply);
            }
        }
    }

    /** Returns whether the line ends with a backslash. */
    private boolean readItems(RowPosition position, String text, String user, boolean isReply) {
        Matcher item = ITEM.matcher(text);
        List<MatchResult> items = new ArrayList<>();
        while (item.lookingAt()) {
            items.add(item.toMatchResult());
            item.region(item.end(), text.length());
        }
        Matcher end = END.matcher(text).region(item.regionStart(), text.length());
        if (!end.matches()) {
            sink.dismissed(position, text);
            sink.invalid(
                    position,
                    "",
                    "Expected items such as Framed-IP-Address = 192.0.2.1, with closed quotes."
                            + " Only a user's name begins in the first column.");
            return false;
        }
        for (MatchResult each : items) {
            String value = unquoted(each.group(2));
            if (isReply) {
                SourceRow holder =
                        new SourceRow(position, RowKind.ALLOCATION, new HashMap<>(Map.of("subscriber_id", user)));
                replies.report(holder, each.group(1), value);
            } else {
                AddressAttributes.reportUnused(position, each.group(1), value, "the check items", sink);
            }
        }
        return end.group(1) != null;
    }

    private void readInclude(RowPosition position, String name) throws IOException {
        SourceFile file = includes.open(position, name);
        if (file != null) {
            try {
                readEntries(new LineReader(file.text(), includes.name()));
            } finally {
                includes.close(file);
            }
        }
    }

    /** Removes the quotes, and the backslash before a quote or a backslash. Backticks stay, since they run a program. */
    private static String unquoted(String word) {
        char quote = word.charAt(0);
        return word.length() > 1 && (quote == '"' || quote == '\'') && word.charAt(word.length() - 1) == quote
                ? word.substring(1, word.length() - 1).replaceAll("\\\\([\\\\\"'])", "$1")
                : word;
    }
}
