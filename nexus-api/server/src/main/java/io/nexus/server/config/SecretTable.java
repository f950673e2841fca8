package io.nexus.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The secrets of a {@code secrets_file} by source address. Immutable. The file looks like this:
 *
 * <pre>
 * # north
 * 10.1.0.1     s3cr#t
 * 10.1.8.0/24  "with spaces"
 * </pre>
 */
public final class SecretTable {
    static final int BYTES_MAX = 4 << 20;
    private static final int SECRETS_MAX = 16_384;
    private static final Pattern SPACE = Pattern.compile("\\h+");
    /** White space may begin a comment or a third column, and a leading quote may or may not belong to the secret. */
    private static final Pattern UNQUOTED = Pattern.compile("[^\\h\"'\\p{Pi}\\u201E]\\H*");

    private final PrefixTable<SharedSecret> secrets;
    private final SharedSecret digest;

    private SecretTable(SortedMap<Prefix, SharedSecret> secrets) {
        this.secrets = new PrefixTable<>(secrets);
        StringBuilder canonical = new StringBuilder();
        secrets.forEach((prefix, secret) -> canonical
                .append(prefix)
                .append(' ')
                .append(HexFormat.of().formatHex(secret.bytes()))
                .append('\n'));
        this.digest = new SharedSecret(ApiKeys.hash(canonical.toString()).getBytes(UTF_8));
    }

    /** Parses the file. A problem quotes nothing from it, because any word may be a secret. */
    public static Parsed<SecretTable> parse(String text) {
        SortedMap<Prefix, SharedSecret> secrets = new TreeMap<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            String problem = line.isEmpty() || line.startsWith("#") ? null : add(line, secrets);
            if (problem != null) {
                return Parsed.bad("line %d %s", i + 1, problem);
            }
        }
        // A failed export leaves an empty file, which must not lock out all BNGs.
        return secrets.isEmpty()
                ? Parsed.bad("the file is empty; write an address and its secret on each line")
                : Parsed.ok(new SecretTable(secrets));
    }

    /** Returns the line's problem, or null. */
    private static @Nullable String add(String line, Map<Prefix, SharedSecret> secrets) {
        String[] fields = SPACE.split(line, 2);
        Parsed<Prefix> source = AddressText.parseAddressOrPrefix(fields[0]);
        if (!source.isOk()) {
            return "must begin with an IP address or a prefix like 10.1.0.0/24, and then white space;"
                    + " remove headers, and replace host names";
        }
        String text = fields.length < 2 ? "" : fields[1];
        if (text.isEmpty() || text.equals("\"\"")) {
            return "has no secret after its address";
        }
        boolean isQuoted = text.length() > 2 && text.startsWith("\"") && text.endsWith("\"");
        if (!isQuoted && !UNQUOTED.matcher(text).matches()) {
            return "must end with one secret; remove comments and further columns, or put a secret with spaces or"
                    + " quotes between double quotes";
        }
        SharedSecret secret =
                new SharedSecret((isQuoted ? text.substring(1, text.length() - 1) : text).getBytes(UTF_8));
        SharedSecret earlier = secrets.put(source.get(), secret);
        if (earlier != null && !earlier.equals(secret)) {
            return "gives another secret to the address of an earlier line; remove one of the two";
        }
        return secrets.size() > SECRETS_MAX ? "exceeds the limit of " + SECRETS_MAX + " secrets" : null;
    }

    @Nullable
    SharedSecret find(InetAddress source) {
        return secrets.find(source);
    }

    /** Returns the secrets of the lines that overlap the networks. */
    Stream<SharedSecret> within(List<Prefix> networks) {
        return secrets.entries()
                .filter(line -> networks.stream().anyMatch(line.getKey()::overlaps))
                .map(Map.Entry::getValue);
    }

    /** Identifies the content, whatever the order of the lines. It is secret, because its reader could test guesses. */
    public SharedSecret digest() {
        return digest;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SecretTable that && digest.equals(that.digest);
    }

    @Override
    public int hashCode() {
        return digest.hashCode();
    }

    @Override
    public String toString() {
        return "(secrets)";
    }
}
