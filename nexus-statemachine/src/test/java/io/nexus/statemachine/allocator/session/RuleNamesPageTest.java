package io.nexus.statemachine.allocator.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.docs.DocFile;
import io.nexus.crdt.docs.Markdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the manual's tables of rules from the Javadoc of the enum constants. */
class RuleNamesPageTest {
    private static final Pattern CONSTANT =
            Pattern.compile("\n {4}/\\*\\*([^/]*(?:(?<!\\*)/[^/]*)*)\\*/\\s+([A-Z_]{2,})\\b");

    @Test
    void page_hasEveryRule() throws IOException {
        Markdown page = new Markdown();
        page.heading(2, "Line rules");
        page.paragraph(
                "`kind=\"line\"`: [is the login on the lease's line?](session-rules.md#which-line-is-this-login)");
        page.table(rows(LineRule.class, rule -> Stream.of(verdict(rule))), "Rule", "Condition", "Line");
        page.heading(2, "Login rules");
        page.paragraph(
                "`kind=\"login\"`: what does the login get? A full pool or a taken address can still refuse it.");
        page.table(rows(LoginRule.class, rule -> Stream.of()), "Rule", "Meaning");
        page.heading(2, "Packet rules");
        page.paragraph(
                "`kind=\"report\"`: [is the packet's session on that line?](session-rules.md#whose-packet-is-this)");
        page.table(
                rows(ReportRule.class, rule -> Stream.of(rule.matches() ? "yes" : "no")),
                "Rule",
                "Condition",
                "Matches");
        section(page, AccountingRule.class, "what does the packet do to that lease?");
        section(page, ClassRule.class, "after lost writes, does a packet use an address that only its `Class` names?");
        section(page, SupersedeRule.class, "after lost writes, does a packet replace another line's lease?");
        section(
                page,
                GrantRule.class,
                "what does a new session mean for the [claims](../design/claims.md) on its subscriber's lease?");
        section(
                page,
                ReleaseRule.class,
                "does the release of a BNG on the API end its claim? With proof, the claim ends, and usually the lease. With doubt, the lease ends in the same way, but the claim stays and leaves the address suspect.");
        section(page, ReclaimRule.class, "what does a renewal with `in_use` get?");
        section(page, TableRule.class, "what does a session table mean for a session that it lists?");

        DocFile.holdsPart("docs/reference/rule-names.md", page.toString());
    }

    private static <E extends Enum<E>> void section(Markdown page, Class<E> type, String question) throws IOException {
        String name = type.getSimpleName().replace("Rule", "");
        page.heading(2, name + " rules");
        page.paragraph("`kind=\"" + name.toLowerCase(Locale.ROOT) + "\"`: " + question);
        if (type == ReleaseRule.class) {
            page.table(rows(ReleaseRule.class, rule -> Stream.of(effect(rule))), "Rule", "Condition", "Effect");
        } else {
            page.table(rows(type, rule -> Stream.of()), "Rule", "Meaning");
        }
    }

    private static String effect(ReleaseRule rule) {
        return switch (rule.effect()) {
            case NONE -> "none";
            case DOUBT -> "doubt";
            case DOUBT_UNTIL_DEADLINE -> "doubt, and no other subscriber gets the address before the deadline";
            case PROOF -> "proof";
            case ORDER -> "as for an operator's release";
        };
    }

    private static String verdict(LineRule rule) {
        return rule.isOnlyLikely() ? "likely" : rule.isSameLine() ? "same" : rule.isOtherLine() ? "other" : "none";
    }

    private static <E extends Enum<E>> List<List<String>> rows(Class<E> type, Function<E, Stream<String>> furtherCells)
            throws IOException {
        String source = Files.readString(Path.of("src/main/java", type.getName().replace('.', '/') + ".java"));
        List<List<String>> rows = CONSTANT.matcher(source)
                .results()
                .map(match -> Stream.concat(
                                Stream.of(
                                        Markdown.code(match.group(2)),
                                        match.group(1)
                                                .replaceAll("\\s*\n\\s*\\*", "")
                                                .strip()),
                                furtherCells.apply(Enum.valueOf(type, match.group(2))))
                        .toList())
                .toList();
        assertThat(rows).as("constants with Javadoc").hasSameSizeAs(type.getEnumConstants());
        return rows;
    }
}
