package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.PoolPlan.IMPORT_MARK_KEY;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.SplitMarks;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The metadata entry that lets a later import change a pool, such as {@code import=homes/stated/1c291ca3}. It ends with a
 * checksum of the pool's range, exclusions and {@code on_request} list, so the mark is void once an operator has changed those.
 *
 * @param name the id of the pool or pool group by which logins reach the pool
 * @param isStated whether a file has stated the ranges of that name; otherwise the pool is a guess
 */
public record ImportMark(String name, boolean isStated) {
    /** Returns the mark of a pool, or null if an import must leave the pool alone. */
    public static @Nullable ImportMark of(PoolSpec pool) {
        String text = pool.getMetadataOrDefault(IMPORT_MARK_KEY, "");
        int slash = text.indexOf('/');
        if (slash < 1
                || pool.getDraining()
                || pool.containsMetadata(SplitMarks.CLOSED_KEY)
                || pool.getBlockLength() > 0
                || !pool.getSharedRange().isEmpty()) {
            return null;
        }
        ImportMark mark = new ImportMark(text.substring(0, slash), text.contains("/stated/"));
        return mark.text(pool).equals(text) ? mark : null;
    }

    /** Returns the name that an imported file stated for a pool, even if the mark is void, or else the pool's id. */
    public static String statedName(PoolSpec pool) {
        String text = pool.getMetadataOrDefault(IMPORT_MARK_KEY, "");
        int end = text.indexOf("/stated/");
        return end < 1 ? pool.getId() : text.substring(0, end);
    }

    /** Returns the pool with this mark. */
    public PoolSpec on(PoolSpec pool) {
        return pool.toBuilder().putMetadata(IMPORT_MARK_KEY, text(pool)).build();
    }

    private String text(PoolSpec pool) {
        CRC32 checksum = new CRC32();
        checksum.update((pool.getRange() + "," + String.join(",", pool.getExclusionsList())).getBytes(UTF_8));
        pool.getOnRequestList().forEach(range -> checksum.update((";" + range).getBytes(UTF_8)));
        return name + (isStated ? "/stated/" : "/guessed/") + Long.toHexString(checksum.getValue());
    }
}
