package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the output of {@code /export}. A menu path applies to the commands below it, or to one on the same line. */
final class RouterOsScript {
    private static final Set<String> ROW_MENUS = Set.of(
            RouterOsEntries.LEASES,
            RouterOsEntries.BINDINGS,
            RouterOsEntries.SECRETS,
            RouterOsEntries.USERS,
            RouterOsEntries.VERSION_6_USERS);
    private static final Pattern FAILURE = Pattern.compile("#\\s*+(?:error exporting\\b([^(]*+)|interrupted\\s*+$)");
    /** The words of a path that a message may show, which are never the value of a property. */
    private static final Pattern MENU_NAME = Pattern.compile("(?:[a-z][a-z0-9-]{0,31}(?: |$)){0,5}");

    private static final int FAILURES_MAX = 20;
    private static final Pattern VERB =
            Pattern.compile("(?:^|[\\s/])(add|set|remove|enable|disable|print|export|make-static)(?=\\s|$)");
    private static final Pattern PATH_SEPARATORS = Pattern.compile("[\\s/\"]+");

    private final RouterOsEntries entries;
    private final RowSink sink;
    private final Set<String> failures = new LinkedHashSet<>();
    private String currentMenu = "";
    /** The menu of the last line, which a terse export names on each line. */
    private String lastMenu = "";

    RouterOsScript(ReadOptions options, RowSink sink) {
        this.entries = new RouterOsEntries("RouterOS export", options, sink);
        this.sink = sink;
    }

    void read(LineReader lines) throws IOException {
        for (String line = lines.next(); line != null; line = lines.next()) {
            String text = line.strip();
            if (text.startsWith("#")) {
                comment(lines.position(), text);
            } else if (!text.isEmpty() && !RouterOsReader.isPrompt(text)) {
                command(lines.position(), withContinuations(text, lines));
            }
        }
        entries.finish();
        if (!failures.isEmpty()) {
            sink.warning("The export is incomplete: RouterOS " + String.join(", and ", failures)
                    + ". Addresses in the missing part stay free. Export that part again, and import it too.");
        }
        sink.note("A RouterOS export has no dynamic leases or running sessions. For those, import the output of"
                + " `print terse` in /ip dhcp-server lease, /ipv6 dhcp-server binding or /ppp active.");
    }

    private void comment(RowPosition position, String text) {
        Matcher failure = FAILURE.matcher(text);
        if (!failure.lookingAt()) {
            sink.unused(position, "comments", RouterOsProperties.withoutSecrets(text));
        } else if (failure.group(1) == null) {
            failures.add("was interrupted" + (lastMenu.isEmpty() ? "" : " at " + menuName(lastMenu)));
        } else if (failures.size() < FAILURES_MAX) {
            failures.add("could not export " + menuName(words(failure.group(1))));
        } else {
            failures.add("could not export further menus");
        }
    }

    private void command(RowPosition position, String text) {
        Matcher verb = VERB.matcher(text);
        boolean hasVerb = verb.find();
        String menu = currentMenu;
        if (text.startsWith("/")) {
            String path = hasVerb ? text.substring(0, verb.start()) : text;
            menu = words(path);
            lastMenu = menu;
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
        String action = hasVerb ? verb.group(1) : "";
        String arguments = hasVerb ? text.substring(verb.end()) : text;
        if (text.startsWith(":") || !ROW_MENUS.contains(menu)) {
            sink.skipped(position, "command that defines no lease");
            if (!network(position, menu, action, arguments)) {
                unused(position, text.startsWith(":") ? "" : menu, text);
            }
        } else if (action.equals("add")) {
            add(position, menu, arguments);
        } else if (!hasVerb) {
            sink.invalid(position, "", "The line is no command. The previous line may have lost its backslash.");
        } else if (!action.equals("set") || !set(position, menu, arguments)) {
            sink.skipped(position, "command other than add");
            unused(position, menu, text);
        }
    }

    private void add(RowPosition position, String menu, String arguments) {
        try {
            entries.report(position, menu, RouterOsProperties.ofCommand(arguments), "");
        } catch (RouterOsProperties.SyntaxException e) {
            sink.invalid(position, "", String.valueOf(e.getMessage()));
        }
    }

    /** Reads a change that gives a named holder an address like a further entry, and returns false for any other. */
    private boolean set(RowPosition position, String menu, String arguments) {
        RouterOsProperties entry = properties("set", arguments);
        if (entry == null || !RouterOsEntries.assignsAddress(entry)) {
            return false;
        }
        entries.report(position, menu, entry, "");
        return true;
    }

    /** Returns whether the command could be read as a statement about a network. */
    private boolean network(RowPosition position, String menu, String action, String arguments) {
        boolean isKnown = RouterOsNetworks.MENUS.contains(menu) || RouterOsPools.MENUS.contains(menu);
        RouterOsProperties entry = isKnown ? properties(action, arguments) : null;
        if (entry == null) {
            return false;
        }
        entries.reportNetwork(position, menu, entry);
        return true;
    }

    /** Returns the properties of {@code add} or {@code set}, or null for another command or a script's expression. */
    private static @Nullable RouterOsProperties properties(String action, String arguments) {
        try {
            return switch (action) {
                case "add" -> RouterOsProperties.ofCommand(arguments);
                case "set" -> RouterOsProperties.ofChange(arguments, RouterOsEntries.HOLDER_PROPERTIES);
                default -> null;
            };
        } catch (RouterOsProperties.SyntaxException e) {
            return null;
        }
    }

    private void unused(RowPosition position, String menu, String text) {
        String place = menu.isEmpty() ? "script commands" : "menu " + menuName(menu);
        sink.unused(position, place, RouterOsProperties.withoutSecrets(text));
    }

    private static String words(String path) {
        return PATH_SEPARATORS.matcher(path).replaceAll(" ").strip();
    }

    private static String menuName(String menu) {
        Matcher name = MENU_NAME.matcher(menu);
        return "/" + (name.lookingAt() ? name.group().strip() : "");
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
