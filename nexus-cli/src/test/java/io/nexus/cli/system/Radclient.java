package io.nexus.cli.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends RADIUS requests to one server on loopback, with FreeRADIUS' {@code radclient}. Access-Requests are signed. */
final class Radclient {
    static final String PASSWORD = "secret";

    private static final int ANSWER_SECONDS = 20;
    /** radclient starts for each packet, and loading all dictionaries would take most of its time. */
    private static final List<String> DICTIONARIES = List.of(
            "rfc2865",
            "rfc2866",
            "rfc2868",
            "rfc2869",
            "rfc3162",
            "rfc4679",
            "rfc4818",
            "rfc6911",
            "3gpp",
            "alcatel.sr",
            "aruba",
            "cisco",
            "erx",
            "microsoft",
            "freeradius.internal");

    private final Path dir;
    private final int authPort;
    private final int accountingPort;
    private final String secret;
    private final Map<String, String> commonAttributes;
    private int loginTries = 1;

    /** @param commonAttributes the attributes that every request has */
    Radclient(Path dir, int authPort, int accountingPort, String secret, Map<String, String> commonAttributes)
            throws IOException {
        this.dir = dir;
        this.authPort = authPort;
        this.accountingPort = accountingPort;
        this.secret = secret;
        this.commonAttributes = commonAttributes;
        Files.write(
                Files.createDirectories(dir.resolve("dictionaries")).resolve("dictionary"),
                DICTIONARIES.stream()
                        .map(name -> "$INCLUDE /usr/share/freeradius/dictionary." + name)
                        .toList());
    }

    /** Makes {@link #access} retransmit, as a BNG must while an AAA server is down. */
    Radclient retransmitting() {
        loginTries = 5;
        return this;
    }

    /** Sends an Access-Request, and requires an answer. It has the right PAP password, unless it names a password. */
    RadiusAnswer access(Map<String, String> attributes) {
        return send("auth", authPort, accessRequest(attributes), loginTries, ANSWER_SECONDS / loginTries)
                .orElseThrow(this::noAnswer);
    }

    RadiusAnswer accounting(String type, Map<String, String> attributes) {
        return report(type, attributes, ANSWER_SECONDS).orElseThrow(this::noAnswer);
    }

    Optional<RadiusAnswer> login(Map<String, String> attributes, int timeoutSeconds) {
        return send("auth", authPort, accessRequest(attributes), 1, timeoutSeconds);
    }

    Optional<RadiusAnswer> report(String type, Map<String, String> attributes, int timeoutSeconds) {
        return send(
                "acct", accountingPort, "Acct-Status-Type = " + type + "\n" + format(attributes), 1, timeoutSeconds);
    }

    /**
     * Starts a process that keeps the logins of up to 250 lines outstanding. {@link RadiusAnswer#parseAll} reads its output.
     *
     * @param tries the number of transmissions of each request, two seconds apart
     */
    Daemon startLogins(List<RadiusLine> lines, int perSecond, int tries) throws IOException {
        Path requests = Files.createTempFile(dir, "logins", "");
        Files.write(
                requests,
                lines.stream().map(line -> accessRequest(line.attributes())).toList());
        // Without line buffering, a message on standard error may land in the middle of a response.
        List<String> command = new ArrayList<>(List.of("stdbuf", "-oL"));
        command.addAll(command("auth", authPort, "-f", requests, "-p", 250, "-n", perSecond, "-r", tries, "-t", 2));
        return new Daemon(Path.of(requests + ".log"), command);
    }

    private String accessRequest(Map<String, String> attributes) {
        boolean hasPassword = attributes.keySet().stream().anyMatch(name -> name.endsWith("-Password"));
        return "Message-Authenticator = 0x00\n" + (hasPassword ? "" : "User-Password = \"" + PASSWORD + "\"\n")
                + format(attributes);
    }

    /** In single quotes, radclient expands nothing but the backslash and the quote. */
    private String format(Map<String, String> attributes) {
        return Stream.concat(commonAttributes.entrySet().stream(), attributes.entrySet().stream())
                .map(attribute -> attribute.getKey() + " = '"
                        + attribute.getValue().replace("\\", "\\\\").replace("'", "\\'") + "'\n")
                .collect(Collectors.joining());
    }

    private Optional<RadiusAnswer> send(String type, int port, String packet, int tries, int timeoutSeconds) {
        try {
            Process client = new ProcessBuilder(command(type, port, "-r", tries, "-t", timeoutSeconds))
                    .redirectErrorStream(true)
                    .start();
            client.getOutputStream().write(packet.getBytes(StandardCharsets.UTF_8));
            client.getOutputStream().close();
            return RadiusAnswer.parse(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> command(String type, int port, Object... options) {
        List<String> command = new ArrayList<>(
                List.of("radclient", "-D", dir.resolve("dictionaries").toString(), "-d", dir.toString(), "-x"));
        Stream.of(options).map(String::valueOf).forEach(command::add);
        command.addAll(List.of("127.0.0.1:" + port, type, secret));
        return command;
    }

    private AssertionError noAnswer() {
        return new AssertionError("The RADIUS server did not answer. See the logs in " + dir.getParent());
    }
}
