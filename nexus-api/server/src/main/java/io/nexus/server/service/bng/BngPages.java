package io.nexus.server.service.bng;

import io.nexus.server.service.read.IdPage;
import io.nexus.statemachine.model.Bng;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Divides a list of BNGs into pages. They are in the order of the identities, because a BNG's state may change between two pages. */
final class BngPages {
    private BngPages() {}

    /** Returns at most {@code limit} BNGs. A request without a page gets the first ones in their given order. */
    static IdPage.Selected<BngStatus> select(List<BngStatus> bngs, IdPage page, int limit) {
        if (page.equals(IdPage.ALL)) {
            return new IdPage.Selected<>(bngs.stream().limit(limit).toList(), "");
        }
        Map<String, BngStatus> byKey = new TreeMap<>();
        for (BngStatus bng : bngs.stream()
                .sorted(Comparator.comparingLong(each -> each.api().tenant()))
                .toList()) {
            // Several scopes may use one gateway id. Their BNGs are numbered, because a token must not reveal a scope.
            int namesakes = 0;
            while (byKey.putIfAbsent(keyOf(bng.identities().get(0), namesakes), bng) != null) {
                namesakes++;
            }
        }
        IdPage.Selected<Map.Entry<String, BngStatus>> selected = new IdPage(Math.min(page.size(), limit), page.after())
                .select(List.copyOf(byKey.entrySet()), Map.Entry::getKey);
        return new IdPage.Selected<>(
                selected.entries().stream().map(Map.Entry::getValue).toList(), selected.next());
    }

    /** Hexadecimal digits keep the order of the text, and are safe in a URL. */
    private static String keyOf(Bng bng, int number) {
        String text = String.join("\0", bng.name(), bng.ipv4(), bng.ipv6(), bng.source(), Integer.toString(number));
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }
}
