package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.LineReader;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import java.io.IOException;
import java.util.regex.Pattern;

/** Reads MikroTik RouterOS 6 and 7: the script that {@code /export} writes, or the output of {@code print}. */
public final class RouterOsReader implements SourceReader {
    private static final Pattern BANNER = Pattern.compile("#.* by RouterOS [0-9]");
    private static final Pattern MENU = Pattern.compile(
            "/(?:(?:ip|ipv6|ppp|interface|system|tool|user-manager)/[a-z].*|[a-z][a-z0-9-]*(?: [a-z].*)?)");
    private static final Pattern PROMPT = Pattern.compile("\\[[^\\]@]+@[^\\]]+] [^>]*>");

    @Override
    public boolean recognizes(String head) {
        String first = firstContent(head);
        return MENU.matcher(first).matches()
                || RouterOsSessionTable.recognizes(head)
                || RouterOsListing.recognizes(first, head)
                || head.lines().limit(5).anyMatch(line -> BANNER.matcher(line).lookingAt());
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        LineReader lines = new LineReader(file.text(), "");
        String first = firstContent(file.head());
        if (!first.startsWith("/") && RouterOsSessionTable.recognizes(file.head())) {
            new RouterOsSessionTable(options, sink).read(lines);
        } else if (RouterOsListing.recognizes(first, file.head())) {
            new RouterOsListing(file.head(), options, sink).read(lines);
        } else {
            new RouterOsScript(options, sink).read(lines);
        }
    }

    private static String firstContent(String head) {
        return head.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#") && !isPrompt(line))
                .findFirst()
                .orElse("");
    }

    /** Returns whether the line begins with the console's prompt, as in text copied from a terminal. */
    static boolean isPrompt(String line) {
        return line.startsWith("[") && PROMPT.matcher(line).lookingAt();
    }
}
