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
    private final List<PoolsPage> received = new ArrayList<>();

    void load(Rows rows) {
        received.clear();
        rows.scan(
                CatalogueKeys.prefix(CatalogueKeys.POOLS_PAGE),
                (key, value) -> received.add((PoolsPage) CommandCodec.decode(ByteBuffer.wrap(value.clone()))));
    }

    /**
     * Stores a page, or returns false if it is out of sequence. The first page of another recovery discards the stored
     * pages, which may be out of date.
     */
    boolean add(PoolsPage page, PendingRows pending) {
        boolean isSameRecovery = !received.isEmpty() && received.get(0).recovery() == page.recovery();
        if (!isSameRecovery && page.page() == 1) {
            clear(pending);
        } else if (!isSameRecovery || page.page() > received.size() + 1) {
            return false;
        }
        if (page.page() > received.size()) {
            received.add(page);
            pending.put(CatalogueKeys.poolsPage(page.page()), CommandCodec.encode(page));
        }
        return true;
    }

    /** Returns the pools of all pages, or null while pages are missing. */
    @Nullable
    AdoptPools all() {
        if (received.isEmpty() || received.size() < received.get(0).pages()) {
            return null;
        }
        List<PoolEntry> pools =
                received.stream().flatMap(page -> page.part().pools().stream()).toList();
        int firstFree = received.stream()
                .mapToInt(page -> page.part().firstFreeInstance())
                .max()
                .orElse(1);
        return new AdoptPools(pools, firstFree);
    }

    void clear(PendingRows pending) {
        received.forEach(page -> pending.delete(CatalogueKeys.poolsPage(page.page())));
        received.clear();
    }
}
