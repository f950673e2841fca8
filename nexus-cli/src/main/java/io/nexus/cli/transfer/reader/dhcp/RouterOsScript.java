package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the output of {@code /export}. A menu path applies to the commands below it, or to one on the same line. */
final class RouterOsScript {
    private static final Set<String> LEASE_MENUS = Set.of("ip dhcp-server lease", "ipv6 dhcp-server binding");
    private static final String SECRET_MENU = "ppp secret";
    private static final Pattern VERB =
            Pattern.compile("(?:^|[\\s/])(add|set|remove|enable|disable|print|export|make-static)(?=\\s|$)");
    private static final Pattern PATH_SEPARATORS = Pattern.compile("[\\s/]+");

    private final RouterOsEntries entries;
    private final RowSink sink;
    private String currentMenu = "";

    RouterOsScript(ReadOptions options, RowSink sink) {
        this.entries = new RouterOsEntries("RouterOS export", options, sink);
        this.sink = sink;
    }

    void read(LineReader lines) throws IOException {
        for (String line = lines.next(); line != null; line = lines.next()) {
            String text = line.strip();
            if (!text.isEmpty() && !text.startsWith("#") && !RouterOsReader.isPrompt(text)) {
                command(lines.position(), withContinuations(text, lines));
            }
        }
        entries.finish();
        sink.note("A RouterOS export has no dynamic leases. For those, import the output of"
                + " `/ip dhcp-server lease print terse` or `/ipv6 dhcp-server binding print terse`.");
    }

    private void command(RowPosition position, String text) {
        Matcher verb = VERB.matcher(text);
        boolean hasVerb = verb.find();
        String menu = currentMenu;
        if (text.startsWith("/")) {
            String path = hasVerb ? text.substring(0, verb.start()) : text;
            menu = PATH_SEPARATORS.matcher(path).replaceAll(" ").strip();
            if (!hasVerb && text.indexOf('=') < 0) {
                currentMenu = menu;
                return;
            }
        } else if (currentMenu.isEmpty() && hasVerb && verb.start() == 0) {
            sink.invalid(position, "", "No menu, such as /ip dhcp-server lease, precedes the command.");
            return;
        } else {
            hasVerb = hasVerb && verb.start() == 0;
        }
        if (text.startsWith(":") || (!LEASE_MENUS.contains(menu) && !menu.equals(SECRET_MENU))) {
            sink.skipped(position, "command that defines no lease");
        } else if (hasVerb && verb.group(1).equals("add")) {
            add(position, menu, text.substring(verb.end()));
        } else if (hasVerb) {
            sink.skipped(position, "command other than add");
        } else {
            sink.invalid(position, "", "The line is no command. The previous line may have lost its backslash.");
        }
    }

    private void add(RowPosition position, String menu, String arguments) {
        try {
            RouterOsProperties entry = RouterOsProperties.ofCommand(arguments);
            if (menu.equals(SECRET_MENU)) {
                entries.secret(position, entry);
            } else {
                entries.lease(position, entry, "");
            }
        } catch (RouterOsProperties.SyntaxException e) {
            sink.invalid(position, "", String.valueOf(e.getMessage()));
        }
    }

    /** Joins the lines that follow a backslash, without their indentation. RouterOS breaks lines even inside a value. */
    private static String withContinuations(String first, LineReader lines) throws IOException {
        RowPosition start = lines.position();
        StringBuilder command = new StringBuilder();
        String part = first;
        while (isContinued(part)) {
            command.append(part, 0, part.length() - 1);
            String next = lines.next();
            if (next == null) {
                throw new InvalidFileException(start, "The file ends in the middle of a command.");
            }
            part = next.strip();
            if (command.length() + part.length() > SourceLimits.ROW_CHARS_MAX) {
                throw new InvalidFileException(
                        start, "The command is longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
            }
        }
        return command.append(part).toString();
    }

    private static boolean isContinued(String line) {
        int start = line.length();
        while (start > 0 && line.charAt(start - 1) == '\\') {
            start--;
        }
        return (line.length() - start) % 2 == 1;
    }
}
