package io.nexus.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.StatusTable;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the manual's pages on the Java and Python clients with the code that they show or describe. */
final class ClientGuideTest {
    private static final Path DOCS = Path.of("../../docs");
    private static final Path REFERENCE = DOCS.resolve("reference/java-client.md");

    @Test
    void sample_isTheOneThatCompiles() throws IOException {
        String code = Files.readString(Path.of("../src/test/java/io/nexus/guide/GuideSample.java"));
        String sample = code.substring(
                        code.indexOf("// sample begins\n") + "// sample begins\n".length(),
                        code.indexOf("    // sample ends"))
                .strip();
        assertThat(Files.readString(REFERENCE)).contains("```java\n" + sample + "\n}\n```");
    }

    @ParameterizedTest
    @CsvSource({"java-client.md, java, ConsoleBng.java", "python-client.md, python, console.py"})
    void codeInAGuide_isPartOfItsExample(String guide, String language, String example) throws IOException {
        String program = Files.readString(DOCS.resolve("examples").resolve(example));
        String page = Files.readString(DOCS.resolve("guides").resolve(guide));
        Pattern block = Pattern.compile("(?s)```" + language + "\n(.*?)```");
        assertThat(block.matcher(page).results().map(match -> match.group(1)))
                .isNotEmpty()
                .allSatisfy(code -> assertThat(program).containsIgnoringWhitespaces(code));
    }

    @Test
    void reasonsThatAreRepeated_areThoseThatPassByThemselves() throws IOException {
        String reference = Files.readString(REFERENCE);
        for (Reason reason : Reason.values()) {
            if (StatusTable.row(reason).retryable()) {
                assertThat(reference).contains("`" + reason + "`");
            }
        }
    }
}
