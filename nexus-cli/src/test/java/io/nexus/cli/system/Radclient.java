package io.nexus.cli.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
    private static final int RETRANSMISSION_SECONDS = 2;
    private static final int TRANSMISSIONS = 25;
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
    private boolean retransmits;

    /** @param commonAttributes the attributes that every request has */
    Radclient(Path dir, int authPort, int accountingPort, String secret, Map<String, String> commonAttributes)
            throws IOException {
        this.dir = dir;
        this.authPort = authPort;
        this.accountingPort = accountingPort;
        this.secret = secret;
        this.commonAttributes = commonAttributes;
        // Clients share a directory, and another one's radclient may be reading the file.
        Path draft = Files.createTempFile(Files.createDirectories(dir.resolve("dictionaries")), "draft", "");
        Files.write(
                draft,
                DICTIONARIES.stream()
                        .map(name -> "$INCLUDE /usr/share/freeradius/dictionary." + name)
                        .toList());
        Files.move(draft, draft.resolveSibling("dictionary"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Makes {@link #access} and {@link #accounting} retransmit, as a BNG does. */
    Radclient retransmitting() {
        retransmits = true;
        return this;
    }

    /** Sends an Access-Request, and requires an answer. It has the right PAP password, unless it names a password. */
    RadiusAnswer access(Map<String, String> attributes) {
        return requireAnswer("auth", authPort, accessRequest(attributes));
    }

    RadiusAnswer accounting(String type, Map<String, String> attributes) {
        return requireAnswer("acct", accountingPort, accountingRequest(type, attributes));
    }

    /** Sends an Access-Request once. A test that needs the answer calls {@link #access}. */
    Optional<RadiusAnswer> login(Map<String, String> attributes, int timeoutSeconds) {
        return RadiusAnswer.parse(send("auth", authPort, accessRequest(attributes), 1, timeoutSeconds));
    }

    /** Sends an Accounting-Request once. A test that needs the answer calls {@link #accounting}. */
    Optional<RadiusAnswer> report(String type, Map<String, String> attributes, int timeoutSeconds) {
        return RadiusAnswer.parse(send("acct", accountingPort, accountingRequest(type, attributes), 1, timeoutSeconds));
    }

    /**
     * Starts a process that keeps the logins of up to 250 lines outstanding, and retransmits them. {@link RadiusAnswer#parseAll}
     * reads its output.
     */
    Daemon startLogins(List<RadiusLine> lines, int perSecond) throws IOException {
        Path requests = Files.createTempFile(dir, "logins", "");
        Files.write(
                requests,
                lines.stream().map(line -> accessRequest(line.attributes())).toList());
        // Without line buffering, a message on standard error may land in the middle of a response.
        List<String> command = new ArrayList<>(List.of("stdbuf", "-oL"));
        command.addAll(command(
                "auth", authPort, TRANSMISSIONS, RETRANSMISSION_SECONDS, "-f", requests, "-p", 250, "-n", perSecond));
        return new Daemon(Path.of(requests + ".log"), command);
    }

    /** Waits for a process of {@link #startLogins} to exit, and requires the given number of answers. */
    static List<RadiusAnswer> awaitAnswers(Daemon logins, int count) {
        List<RadiusAnswer> answers = RadiusAnswer.parseAll(logins.awaitExit());
        if (answers.size() != count) {
            throw logins.failure("radclient got " + answers.size() + " of " + count + " answers");
        }
        return answers;
    }

    private String accountingRequest(String type, Map<String, String> attributes) {
        return "Acct-Status-Type = " + type + "\n" + format(attributes);
    }

    private String accessRequest(Map<String, String> attributes) {
        boolean hasPassword = attributes.keySet().stream()
                .anyMatch(name -> name.endsWith("-Password") || name.equals("MS-CHAP2-Response"));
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

    private RadiusAnswer requireAnswer(String type, int port, String packet) {
        String output = retransmits
                ? send(type, port, packet, TRANSMISSIONS, RETRANSMISSION_SECONDS)
                : send(type, port, packet, 1, ANSWER_SECONDS);
        return RadiusAnswer.parse(output).orElseThrow(() -> noAnswer(output));
    }

    /** Returns the output of radclient. */
    private String send(String type, int port, String packet, int tries, int timeoutSeconds) {
        try {
            Process client = new ProcessBuilder(command(type, port, tries, timeoutSeconds))
                    .redirectErrorStream(true)
                    .start();
            client.getOutputStream().write(packet.getBytes(StandardCharsets.UTF_8));
            client.getOutputStream().close();
            return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> command(String type, int port, int tries, int timeoutSeconds, Object... options) {
        List<String> command = new ArrayList<>(
                List.of("radclient", "-D", dir.resolve("dictionaries").toString(), "-d", dir.toString(), "-x"));
        command.addAll(List.of("-r", Integer.toString(tries), "-t", Integer.toString(timeoutSeconds)));
        Stream.of(options).map(String::valueOf).forEach(command::add);
        command.addAll(List.of("127.0.0.1:" + port, type, secret));
        return command;
    }

    private AssertionError noAnswer(String output) {
        return new AssertionError("The RADIUS server did not answer. See the logs in " + dir.getParent()
                + ". radclient printed:\n" + output);
    }
}
