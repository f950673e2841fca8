package io.nexus.cli.demo;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A line of the demo's subscriber file: {@code subscriber_id,mac,duid,iaid,services}. */
public record DemoSubscriber(String id, String mac, String duid, int iaid, boolean wantsIpv6) {
    private static final String HEADER = "subscriber_id,mac,duid,iaid,services";

    public static List<DemoSubscriber> read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.isEmpty() || !lines.get(0).equals(HEADER)) {
                throw new CommandException(ExitCode.USAGE, file + ":1: The header must be " + HEADER);
            }
            List<DemoSubscriber> subscribers = new ArrayList<>(lines.size());
            for (int i = 1; i < lines.size(); i++) {
                subscribers.add(parse(file, i + 1, lines.get(i)));
            }
            return subscribers;
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "Cannot read the subscriber file: " + e);
        }
    }

    private static DemoSubscriber parse(Path file, int lineNumber, String line) {
        String[] cells = line.split(",", -1);
        if (cells.length != 5 || cells[0].isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE, file + ":" + lineNumber + ": Expected five cells, but found: " + line);
        }
        int iaid = cells[3].isEmpty() ? 0 : Integer.parseInt(cells[3]);
        return new DemoSubscriber(cells[0], cells[1], cells[2], iaid, cells[4].contains("v6"));
    }
}
