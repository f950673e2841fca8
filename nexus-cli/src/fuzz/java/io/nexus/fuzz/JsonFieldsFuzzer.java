package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.transport.http.json.JsonFields;
import io.nexus.statemachine.model.Reason;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** The bodies of the HTTP API: each way to read a field returns a value or refuses the request. */
final class JsonFieldsFuzzer {

    static Stream<byte[]> seeds() {
        return Inputs.of("""
{"id": "a\\u00e9", "ttl_seconds": 60, "dns": ["192.0.2.1"], "levels": [80, 95], "on": true}
""", """
{"metadata": {"a": "b"}, "prefix": 1e400, "ttl": null, "tll": 99999999999999999999}
""");
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        refusesOrReturns(() -> {
            JsonFields fields = JsonFields.parse(input);
            refusesOrReturns(() -> assertThat(fields.integer("ttl", 0, 100)).isBetween(0L, 100L));
            refusesOrReturns(() -> fields.rejectUnknownFields(Set.of("id")));
            for (String name : fields.names()) {
                refusesOrReturns(() -> assertThat(fields.nonEmptyText(name)).isEqualTo(fields.text(name)));
                refusesOrReturns(() -> assertThat(fields.textList(name)).doesNotContainNull());
                refusesOrReturns(() -> assertThat(fields.textMap(name)).doesNotContainValue(null));
                refusesOrReturns(() -> fields.integerList(name, 0, 100));
                refusesOrReturns(() -> fields.integerOrNull(name));
                refusesOrReturns(() -> fields.flag(name));
            }
        });
    }

    private static void refusesOrReturns(Runnable read) {
        try {
            read.run();
        } catch (ProblemException refused) {
            assertThat(refused.problem().reason()).isEqualTo(Reason.INVALID_FIELD);
        }
    }
}
