package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a RADIUS server answered.
 *
 * @param code such as {@code Access-Accept}
 * @param attributes the values of a repeated attribute are joined with commas
 */
record RadiusAnswer(String code, Map<String, String> attributes) {
    private static final Pattern RECEIVED = Pattern.compile("^Received (\\S+) ", Pattern.MULTILINE);
    private static final Pattern ATTRIBUTE = Pattern.compile("^\\t(\\S+) = \"?(.*?)\"?$", Pattern.MULTILINE);

    /** Reads the output of {@code radclient -x}. Returns empty if the packet was sent and no answer came. */
    static Optional<RadiusAnswer> parse(String output) {
        Matcher received = RECEIVED.matcher(output);
        if (!received.find()) {
            assertThat(output).contains("No reply from server");
            return Optional.empty();
        }
        Map<String, String> attributes = new LinkedHashMap<>();
        Matcher attribute = ATTRIBUTE.matcher(output.substring(received.end()));
        while (attribute.find()) {
            attributes.merge(attribute.group(1), attribute.group(2), (first, next) -> first + "," + next);
        }
        // Newer servers add this to every answer.
        attributes.remove("Message-Authenticator");
        return Optional.of(new RadiusAnswer(received.group(1), attributes));
    }

    /** Reads the output of a {@code radclient -x} that sent many packets. */
    static List<RadiusAnswer> parseAll(String output) {
        return Pattern.compile("^(?=\\S)", Pattern.MULTILINE)
                .splitAsStream(output)
                .filter(packet -> packet.startsWith("Received "))
                .flatMap(packet -> parse(packet).stream())
                .toList();
    }

    boolean isAccept() {
        return code.equals("Access-Accept");
    }
}
