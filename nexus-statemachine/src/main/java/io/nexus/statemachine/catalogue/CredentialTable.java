package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the CREDENTIAL rows in memory and indexes them by name and verifier. Rows are numbered, because a revoked
 * credential can share its name with later ones. All results are in row order. Single-threaded, like the engine.
 */
final class CredentialTable {
    record Row(long number, Credential credential) {}

    /** The two kinds of key share one set of hashes. */
    private record Verifier(Credential.Kind kind, String value) {}

    private final NavigableMap<Long, Row> rows = new TreeMap<>();
    private final Map<String, NavigableSet<Long>> byName = new HashMap<>(); // never iterated
    private final Map<Verifier, NavigableSet<Long>> byVerifier = new HashMap<>(); // never iterated

    void load(Rows stored) {
        rows.clear();
        byName.clear();
        byVerifier.clear();
        stored.scan(CatalogueKeys.prefix(CatalogueKeys.CREDENTIAL), (key, value) -> {
            Credential credential = CredentialCodec.decode(ByteBuffer.wrap(value));
            Invariant.check(
                    credential.isRevoked()
                            || (live(credential.name()) == null
                                    && sharingVerifier(credential).stream().allMatch(Credential::isRevoked)),
                    "credential %s shares its name or a verifier with another one that is not revoked",
                    credential.name());
            index(new Row(CatalogueKeys.credentialNumber(key), credential));
        });
    }

    int size() {
        return rows.size();
    }

    Stream<Row> rows() {
        return rows.values().stream();
    }

    /** Returns the row with this name that is not revoked, or null. */
    @Nullable
    Row live(String name) {
        return named(name).stream()
                .filter(row -> !row.credential.isRevoked())
                .findFirst()
                .orElse(null);
    }

    List<Row> named(String name) {
        return rowsOf(byName.get(name));
    }

    /** Returns the stored credentials that have one of the given credential's verifiers. */
    List<Credential> sharingVerifier(Credential credential) {
        NavigableSet<Long> numbers = new TreeSet<>();
        for (Verifier verifier : verifiers(credential)) {
            numbers.addAll(byVerifier.getOrDefault(verifier, new TreeSet<>()));
        }
        return rowsOf(numbers).stream().map(Row::credential).toList();
    }

    void add(Credential credential, PendingRows pending) {
        Row row = new Row(rows.isEmpty() ? 1 : rows.lastKey() + 1, credential);
        index(row);
        write(row, pending);
    }

    /** Replaces a row's credential with one that has the same name and verifiers. */
    void update(Row row, Credential credential, PendingRows pending) {
        write(new Row(row.number, credential), pending);
    }

    void remove(Row row, PendingRows pending) {
        rows.remove(row.number);
        unindex(byName, row.credential.name(), row.number);
        verifiers(row.credential).forEach(verifier -> unindex(byVerifier, verifier, row.number));
        pending.delete(CatalogueKeys.credential(row.number));
    }

    private void write(Row row, PendingRows pending) {
        rows.put(row.number, row);
        pending.put(CatalogueKeys.credential(row.number), CredentialCodec.encode(row.credential));
    }

    private void index(Row row) {
        rows.put(row.number, row);
        byName.computeIfAbsent(row.credential.name(), unused -> new TreeSet<>()).add(row.number);
        for (Verifier verifier : verifiers(row.credential)) {
            byVerifier.computeIfAbsent(verifier, unused -> new TreeSet<>()).add(row.number);
        }
    }

    private static <K> void unindex(Map<K, NavigableSet<Long>> index, K key, long number) {
        index.computeIfPresent(key, (unused, numbers) -> {
            numbers.remove(number);
            return numbers.isEmpty() ? null : numbers;
        });
    }

    private List<Row> rowsOf(@Nullable NavigableSet<Long> numbers) {
        List<Row> found = new ArrayList<>();
        if (numbers != null) {
            numbers.forEach(number -> found.add(Objects.requireNonNull(rows.get(number))));
        }
        return found;
    }

    private static List<Verifier> verifiers(Credential credential) {
        Credential.Kind kind = credential.isKey() ? Credential.Kind.API_KEY : credential.kind();
        return credential.verifiers().stream()
                .map(value -> new Verifier(kind, value))
                .toList();
    }
}
