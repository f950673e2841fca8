package io.nexus.cli.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a {@link PppoeNas} send Accounting-Requests that are not true. They have the attributes of its real Starts. */
final class FalseAccounting {
    private static final Pattern ATTRIBUTE = Pattern.compile("(?m)^\t(\\S+) = (.*)$");

    private final PppoeNas nas;
    private final Path detailFile;

    /** @param detailFile the AAA server's record of all Accounting-Requests, in FreeRADIUS' detail format */
    FalseAccounting(PppoeNas nas, Path detailFile) {
        this.nas = nas;
        this.detailFile = detailFile;
    }

    /** Reports the end of sessions that continue. */
    void sendStops(String... users) throws IOException {
        for (String user : users) {
            Map<String, String> start = startOf(user);
            long seconds = Instant.now().getEpochSecond() - Long.parseLong(start.get("Timestamp"));
            nas.sendAccounting(Stream.of(
                            "User-Name",
                            "Acct-Session-Id",
                            "NAS-IP-Address",
                            "NAS-Port",
                            "Calling-Station-Id",
                            "Framed-IP-Address")
                    .filter(start::containsKey)
                    .map(name -> name + " = " + start.get(name))
                    .collect(Collectors.joining(
                            ", ", "Acct-Status-Type = Stop, Acct-Session-Time = " + seconds + ", ", "")));
        }
    }

    /** Reports a restart of the NAS that has not happened. */
    void sendAccountingOn() throws IOException {
        nas.sendAccounting(
                "Acct-Status-Type = Accounting-On, Acct-Session-Id = \"0\", NAS-IP-Address = " + TableTimerMachine.NAS);
    }

    private Map<String, String> startOf(String user) throws IOException {
        String record = Pattern.compile("\n\n")
                .splitAsStream(Files.readString(detailFile))
                .filter(text -> text.contains("User-Name = \"" + user + "\"") && text.contains("Type = Start"))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        Map<String, String> attributes = new HashMap<>();
        ATTRIBUTE.matcher(record).results().forEach(match -> attributes.put(match.group(1), match.group(2)));
        return attributes;
    }
}
