package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Token;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.watch.keyspace.KeyPath;
import io.nexus.statemachine.codec.ByteWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Consistency tokens, the RADIUS Class attribute and key paths: each accepted value survives a round trip. */
final class TokenFuzzer {

    static Stream<byte[]> seeds() {
        ClassAttribute attribute = new ClassAttribute(7, List.of(new ClassAttribute.Lease(1, 300)));
        return Stream.concat(
                Inputs.of(new Token(1, 2, 3).encode(), attribute.value(), "/nexus/pools/a%2Fb/", "/nexus/%C3%A9"),
                Stream.of(new ByteWriter().u64(7).vint(1).vint(1).vint(300).toByteArray()));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        String text = Inputs.text(input);
        for (String candidate : List.of(text, Inputs.base64(input))) {
            Token.decode(candidate)
                    .ifPresent(token -> assertThat(Token.decode(token.encode())).contains(token));
        }
        for (String candidate : List.of(text, "nx1." + Inputs.base64(input))) {
            ClassAttribute attribute = classAttribute(candidate);
            assertThat(classAttribute(attribute.value())).isEqualTo(attribute);
        }
        checkKeyPath(text);
    }

    private static ClassAttribute classAttribute(String value) {
        return ClassAttribute.in(new RadiusPacket(Map.of(ClassAttribute.NAME, List.of(value)), "", "", 0));
    }

    private static void checkKeyPath(String text) {
        KeyPath path;
        try {
            path = KeyPath.parse("key", text);
        } catch (ProblemException refused) {
            return;
        }
        String canonical = path.toString();
        if (canonical.length() <= KeyPath.MAX_LENGTH) {
            assertThat(KeyPath.parse("key", canonical)).isEqualTo(path);
        }
    }
}
