package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that a released command log or the generator stores every rejection text of this tree, so that the fixtures hold
 * them all after the next release. The test looks for each string literal of the classes that write such texts.
 */
class StoredRejectionCoverageTest {
    private static final Path SOURCES = Path.of("src/main/java/io/nexus/statemachine");
    private static final Pattern CLASSES = Pattern.compile("(catalogue/\\w+"
            + "|allocator/\\w+/(Rejections|RenewHandler|ReserveHandler|RequestedLease|PoolGroupBindingHandler|BlockHandler)"
            + "|model/(IspRules|CredentialRules|Ids|Quoted|Claimant|AddressChangeValidator|AddressPlan|AddressText"
            + "|AddressRange|BlockLayout|Grants|Ipv4Text|Ipv6Text))\\.java");

    private static final String LITERAL = "\"(?:\\\\.|[^\"\\\\\\n])*+\"";
    private static final Pattern TOKEN =
            Pattern.compile(LITERAL + "|'(?:\\\\.|[^'\\\\])'|/\\*(?s:.*?)\\*/|//.*|;|[\\w.]+");
    private static final Pattern FORMAT_SPECIFIER = Pattern.compile("%\\d*[sdX]");

    /** The literals from one of these tokens to the end of its statement are no rejection texts. */
    private static final Set<String> OTHER_USES =
            Set.of("Invariant.check", "Invariant.present", "Pattern.compile", "IllegalStateException", "text.split");

    /** The beginnings of the literals that no replica stores. Their wording may change. */
    private static final List<String> NEVER_STORED = List.of(
            // A receipt never holds these reasons: see Receipt.isFinal and SegmentDeduplicator.
            "The pool group changed while",
            "Pool instance %d does not exist in this segment",
            "Pool %s is being deleted",
            "request_id",
            "The request id was already used",
            ". Use a new request id",
            "the allocation",
            "the offer",
            "an allocation or a release",
            "A BNG release is still ending",
            "Pool %s may have lost writes",
            "The new addresses of pool %s",
            " that may use some of them",
            ", so they wait until the BNGs have sent accounting",
            "Free addresses of pool %s ",
            ", so a request without a gateway id must name its address",
            " to a client without a BNG, such as billing",
            " Repeat the lost allocations, and",
            " wait until `nexus pool show` says",
            " run `nexus pool resume",
            "The cluster has not finished bootstrapping",
            "Another recovery is now reporting",
            "The catalogue was rebuilt and",
            "' is being deleted",
            "Pool %s was changed by another request",
            // Only commands that leave no receipt are rejected with these texts.
            "Subscriber %s has no allocation in the pool group's",
            "The allocation that this request referred to",
            "Pool %s is draining",
            "Sessions may still use",
            "Pool %s is exhausted",
            "%s goes to no other subscriber",
            "%1$s is withheld, because",
            " If the BNGs show no such session",
            "%d of the addresses of pool %s wait",
            " The next address is available",
            " s.",
            "%s is on hold",
            "%s may still be in use at a BNG",
            "Subscriber %s has declined too many",
            "%s was released recently",
            "Subscriber %s has no such allocation",
            "The segment count is",
            // No command is rejected with these texts.
            "A range needs two addresses",
            "The range ends before",
            "The key does not belong",
            "Unit ",
            " is outside ",
            "%s has a prefix length",
            "%s is not a netmask",
            "netmask %s is not",
            "=",
            "-_.:@/");

    @Test
    void everyRejectionText_isStoredInALog_orListedAsNeverStored() throws IOException {
        Stream<CommandLog> released = ReleasedLogs.all().stream().flatMap(release -> release.logs().stream());
        String stored = Stream.concat(released, CommandLogGenerator.rejectionLogs().stream())
                .flatMap(log -> log.entries().stream())
                .flatMap(entry -> entry.decodedOutcomes().stream())
                .filter(Outcome.Replayed.class::isInstance)
                .map(Outcome.Replayed::unwrap)
                .filter(Outcome.Rejected.class::isInstance)
                .map(Outcome.Rejected.class::cast)
                .map(rejected -> rejected.field() + " " + rejected.detail())
                .collect(Collectors.joining("\n"));

        List<String> missing = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.sorted().toList()) {
                if (CLASSES.matcher(SOURCES.relativize(file).toString()).matches()) {
                    literals(Files.readString(file)).stream()
                            .filter(literal -> NEVER_STORED.stream().noneMatch(literal::startsWith))
                            .filter(literal ->
                                    !FORMAT_SPECIFIER.splitAsStream(literal).allMatch(stored::contains))
                            .forEach(literal -> missing.add(file.getFileName() + ": " + literal));
                }
            }
        }
        assertThat(missing)
                .as("texts that need a step in one of the *Rejections classes, or an entry in NEVER_STORED")
                .isEmpty();
    }

    private static List<String> literals(String source) {
        List<String> literals = new ArrayList<>();
        boolean isOtherUse = false;
        for (String token :
                TOKEN.matcher(source).results().map(MatchResult::group).toList()) {
            if (token.startsWith("\"") && !isOtherUse) {
                literals.add(token.substring(1, token.length() - 1).translateEscapes());
            }
            isOtherUse = OTHER_USES.contains(token) || (isOtherUse && !token.equals(";"));
        }
        return literals;
    }
}
