package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command.AdoptPools;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the pages of pools that a recovery reports to a rebuilt catalogue. Reconciliation waits for all pages,
 * because only the full list shows which pools were deleted and which pool owns an address. Single-threaded, like the
 * engine.
 */
final class PoolPages {
    private final List<PoolsPage> heard = new ArrayList<>();

    void load(Rows rows) {
        heard.clear();
        rows.scan(
                CatalogueKeys.prefix(CatalogueKeys.TOLD),
                (key, value) -> heard.add((PoolsPage) CommandCodec.decode(ByteBuffer.wrap(value.clone()))));
    }

    /**
     * Stores a page, or returns false if it is out of sequence. The first page of another recovery discards the stored
     * pages, which may be out of date.
     */
    boolean add(PoolsPage page, PendingRows pending) {
        boolean isKnown = !heard.isEmpty() && heard.get(0).recovery() == page.recovery();
        if (!isKnown && page.page() == 1) {
            clear(pending);
        } else if (!isKnown || page.page() > heard.size() + 1) {
            return false;
        }
        if (page.page() > heard.size()) {
            heard.add(page);
            pending.put(CatalogueKeys.told(page.page()), CommandCodec.encode(page));
        }
        return true;
    }

    /** Returns the pools of all pages, or null while pages are missing. */
    @Nullable
    AdoptPools all() {
        if (heard.isEmpty() || heard.size() < heard.get(0).pages()) {
            return null;
        }
        List<PoolEntry> pools =
                heard.stream().flatMap(page -> page.part().pools().stream()).toList();
        int firstFree = heard.stream()
                .mapToInt(page -> page.part().firstFreeInstance())
                .max()
                .orElse(1);
        return new AdoptPools(pools, firstFree);
    }

    void clear(PendingRows pending) {
        heard.forEach(page -> pending.delete(CatalogueKeys.told(page.page())));
        heard.clear();
    }
}
