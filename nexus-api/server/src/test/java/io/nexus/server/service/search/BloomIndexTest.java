package io.nexus.server.service.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/** The index over a table in memory. A search through it must find what a scan of all rows finds. */
final class BloomIndexTest {
    private static final long MEMORY = 1L << 30;

    private final NavigableMap<Integer, Searchable> rows = new TreeMap<>();
    private final AtomicLong bytesLeft = new AtomicLong(MEMORY);
    private final BloomIndex index = new BloomIndex(this::scan, bytesLeft);
    private Runnable afterScan = () -> {};
    private int rowsRead;

    @Test
    void search_findsWhatAScanFinds_throughWritesRefreshesAndResets() {
        Random random = new Random(7);
        for (int step = 0; step < 6_000; step++) {
            put(random.nextInt(1_500), randomName(random));
            if (step % 50 == 0) {
                String name = rows.firstEntry().getValue().subscriber();
                int from = random.nextInt(name.length());
                SearchText text =
                        new SearchText("a" + name.substring(from, from + random.nextInt(name.length() - from)));
                assertThat(search(text)).as(text.text()).isEqualTo(scanFor(text));
                assertThat(search(new SearchText(name))).as(name).contains(name);
                SearchText prefix = new SearchText(name.substring(0, from + 1));
                assertThat(search(prefix)).as(prefix.text()).isEqualTo(scanFor(prefix));
            }
            if (random.nextInt(100) == 0) {
                index.refresh(() -> false);
            } else if (random.nextInt(2_000) == 0) {
                index.reset();
            }
        }
    }

    @Test
    void search_readsAFewChunks_andTheFiltersAreSmall() {
        Random random = new Random(7);
        for (int unit = 0; unit < 50_000; unit++) {
            put(unit, "customer" + (1_000_000 + random.nextInt(1_000_000)) + "@isp.example");
        }
        put(777, "Jane.Doe@isp.example");
        index.refresh(() -> false);
        rowsRead = 0;

        assertThat(search(new SearchText("doe"))).containsExactly("Jane.Doe@isp.example");
        assertThat(rowsRead).isLessThan(4 * BloomIndex.CHUNK_ROWS);
        assertThat((MEMORY - bytesLeft.get()) / rows.size()).isLessThan(20);
        index.reset();
        assertThat(bytesLeft).hasValue(MEMORY);
    }

    @Test
    void deletedRows_returnTheirMemory() {
        for (int unit = 0; unit < 10 * BloomIndex.CHUNK_ROWS; unit++) {
            put(unit, Integer.toHexString(unit * 0x9e3779b9) + "@isp.example");
        }
        index.refresh(() -> false);
        long used = MEMORY - bytesLeft.get();

        rows.keySet().forEach(unit -> index.remove(key(unit)));
        rows.clear();
        index.refresh(() -> false);

        assertThat(MEMORY - bytesLeft.get()).isLessThan(used / 10);
    }

    @Test
    void pausedRefresh_readsNothing_andLosesNoRow() {
        put(1, "jane");
        index.refresh(() -> true);

        assertThat(rowsRead).isZero();
        assertThat(search(new SearchText("jane"))).containsExactly("jane");
    }

    @Test
    void writeDuringARebuild_isFound() {
        afterScan = () -> put(1, "latecomer");
        index.refresh(() -> false);

        assertThat(search(new SearchText("late"))).containsExactly("latecomer");
    }

    @Test
    void installDuringARebuild_discardsTheFilter() {
        afterScan = () -> {
            rows.put(1, named("installed"));
            index.reset();
        };
        index.refresh(() -> false);

        assertThat(search(new SearchText("inst"))).containsExactly("installed");
    }

    @Test
    void withoutMemory_theRemainingRowsAreStillRead() {
        bytesLeft.set(1);
        for (int unit = 0; unit < 1_000; unit++) {
            put(unit, "user" + unit);
        }
        index.refresh(() -> false);

        assertThat(bytesLeft.get()).isBetween(-4_096L, 0L);
        assertThat(search(new SearchText("user999"))).containsExactly("user999");
    }

    private static String randomName(Random random) {
        String alphabet = random.nextBoolean() ? "aAb1é.@ -" : "ab";
        StringBuilder name = new StringBuilder("a");
        random.ints(random.nextInt(45), 0, alphabet.length()).forEach(at -> name.append(alphabet.charAt(at)));
        return name.toString();
    }

    private List<String> search(SearchText text) {
        List<long[]> terms = new ArrayList<>(text.wholeTerms());
        terms.addAll(text.partTerms());
        List<String> found = new ArrayList<>();
        for (BloomIndex.Range range : index.candidates(key(0), key(Integer.MAX_VALUE), terms)) {
            range.scan((key, row) -> !matches(text, row) || found.add(row.subscriber()));
        }
        return found;
    }

    private List<String> scanFor(SearchText text) {
        return rows.values().stream()
                .filter(row -> matches(text, row))
                .map(Searchable::subscriber)
                .toList();
    }

    private static boolean matches(SearchText text, Searchable row) {
        return text.wholeField(row) != null || (!text.partTerms().isEmpty() && text.partField(row) != null);
    }

    private void put(int unit, String name) {
        rows.put(unit, named(name));
        index.add(key(unit), () -> named(name));
    }

    private void scan(byte[] from, BiPredicate<byte[], Searchable> visitor) {
        for (var row : rows.tailMap(from.length == 0 ? 0 : ByteBuffer.wrap(from).getInt())
                .entrySet()) {
            rowsRead++;
            if (!visitor.test(key(row.getKey()), row.getValue())) {
                break;
            }
        }
        Runnable once = afterScan;
        afterScan = () -> {};
        once.run();
    }

    private static Searchable named(String name) {
        return new Searchable("allocation", name, "", "", "", "", 0, "", "", null);
    }

    private static byte[] key(int unit) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(unit).array();
    }
}
