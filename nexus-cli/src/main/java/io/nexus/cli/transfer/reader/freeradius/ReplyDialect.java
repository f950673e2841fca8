package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.sql.ClientLines;
import io.nexus.cli.transfer.table.TableColumn;
import io.nexus.cli.transfer.table.TableDialect;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The meaning of a row of {@code radreply}, which is one reply item of one user. */
final class ReplyDialect implements TableDialect {
    static final String PLACE = "table radreply";

    private static final String SUBSCRIBER = "subscriber_id";
    private static final String ATTRIBUTE = "attribute";
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

    private final ReplyItems items;
    private final boolean hasBackslashEscapes;
    private final boolean isBesidePoolTable;

    ReplyDialect(ReplyItems items, boolean hasBackslashEscapes, boolean isBesidePoolTable) {
        this.items = items;
        this.isBesidePoolTable = isBesidePoolTable;
        this.hasBackslashEscapes = hasBackslashEscapes;
    }

    /** Returns whether columns with these keys can be those of radreply. radcheck has the same columns. */
    static boolean isReplyTable(Set<String> keys) {
        return keys.containsAll(Set.of("username", ATTRIBUTE, "value"));
    }

    @Override
    public List<TableColumn> columns(RowKind kind) {
        return List.of(
                TableColumn.of(SUBSCRIBER, "username").required(),
                TableColumn.of(ATTRIBUTE, ATTRIBUTE).required(),
                TableColumn.of("ip", "value").required());
    }

    @Override
    public Set<Trait> traits() {
        return isBesidePoolTable
                ? Set.of(Trait.SEVERAL_PER_SUBSCRIBER, Trait.OPTIONAL_POOL)
                : Set.of(Trait.SEVERAL_PER_SUBSCRIBER);
    }

    @Override
    public boolean acceptTitle(List<String> cells) {
        return cells.size() == 1 && ClientLines.isFooter(cells.get(0));
    }

    @Override
    public void accept(SourceRow row, RowSink sink) {
        Map<String, String> cells = row.cells();
        cells.replaceAll((field, cell) -> StoredAttributes.cell(cell, hasBackslashEscapes));
        cells.computeIfPresent(SUBSCRIBER, (field, name) -> StoredAttributes.subscriber(name));
        String attribute = Objects.requireNonNull(cells.remove(ATTRIBUTE));
        String value = Objects.requireNonNull(cells.remove("ip"));
        Matcher quoted = QUOTED.matcher(value);
        items.report(row, attribute, quoted.matches() ? quoted.group(2) : value);
    }
}
