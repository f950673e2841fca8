package io.nexus.cli.transfer.table;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the rows of JSON text, one object at a time: a sequence of objects, arrays of objects, or objects that wrap
 * such arrays. A value in memory is a string, a list or a map; null is the empty string.
 */
public final class JsonTable {
    private static final int KEY_CHARS_MAX = 1_024;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(SourceLimits.NESTING_MAX)
                    .maxStringLength(SourceLimits.ROW_CHARS_MAX)
                    .maxNameLength(KEY_CHARS_MAX)
                    .build())
            .build();

    private static final Pattern START = Pattern.compile("\\s*+(//.*+\\s*+){0,20}+(\\{|\\[\\s*+([\\[\\]{\"/]|$))");

    /** Arrays that hold rows even if they are empty or their first element has no address. */
    private static final Set<String> ROW_ARRAYS = Set.of("pools", "reservations", "allocations", "leases", "results");

    private final JsonParser parser;
    private final JsonRows rows;
    private final RowSink sink;
    private long rowLine = 1;
    private long rowOffset;
    private boolean hasNextPage;

    private JsonTable(JsonParser parser, JsonRows rows, RowSink sink) {
        this.parser = parser;
        this.rows = rows;
        this.sink = sink;
    }

    /** Returns whether a file that begins with this text is JSON. */
    public static boolean isJson(String head) {
        return START.matcher(head).lookingAt();
    }

    /**
     * Reads the whole file.
     *
     * @param description the format as the report shows it
     */
    public static void read(
            String description, SourceFile file, TableDialect dialect, ReadOptions options, RowSink sink)
            throws IOException {
        JsonRows rows = new JsonRows(description, dialect, options, sink);
        try (JsonParser parser = FACTORY.createParser(file.text())) {
            JsonTable table = new JsonTable(parser, rows, sink);
            try {
                table.readDocuments();
            } catch (JsonProcessingException e) {
                throw table.explain(e);
            }
        }
        rows.finish();
    }

    private void readDocuments() throws IOException {
        for (rowLine = 0; parser.nextToken() != null; rowLine = 0) {
            if (parser.currentToken() == JsonToken.START_ARRAY) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    readRowOrWrapper();
                    rowLine = 0;
                }
            } else {
                readRowOrWrapper();
            }
        }
        if (hasNextPage) {
            sink.note("The file is one page of a longer list. Import the following pages too.");
        }
    }

    private void readRowOrWrapper() throws IOException {
        RowPosition position = beginRow();
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            rows.accept(position, value(), "");
            return;
        }
        Map<String, Object> object = new LinkedHashMap<>();
        boolean isWrapper = false;
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.START_ARRAY && !rows.isRow(object)) {
                isWrapper |= readArray(name, object);
            } else if (isWrapper) {
                Object value = value();
                if (!(value instanceof String)) {
                    reportUnread(position, name, value);
                }
                put(object, name, value instanceof String text ? ColumnNames.shortened(text) : "");
            } else {
                put(object, name, value());
            }
        }
        if (!isWrapper) {
            accept(position, object, "");
        } else if (rows.isRow(object)) {
            throw new InvalidFileException(position, "The JSON object has both an address and an array of rows.");
        } else {
            object.forEach((name, value) -> reportUnread(position, name, value));
            hasNextPage = List.of("next", "next_page_token", "nextPageToken").stream()
                    .anyMatch(key -> !object.getOrDefault(key, "").equals(""));
        }
    }

    /** Streams an array of rows and returns true, or adds any other array to the object. */
    private boolean readArray(String name, Map<String, Object> object) throws IOException {
        List<Object> items = new ArrayList<>();
        if (parser.nextToken() == JsonToken.END_ARRAY) {
            put(object, name, items);
            return ROW_ARRAYS.contains(name);
        }
        RowPosition position = RowPosition.ofLine(parser.currentTokenLocation().getLineNr());
        Object first = value();
        boolean hasRows = first instanceof Map<?, ?> row && (ROW_ARRAYS.contains(name) || rows.isRow(row));
        if (hasRows) {
            accept(position, first, name);
        } else {
            items.add(first);
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (hasRows) {
                accept(beginRow(), value(), name);
            } else {
                items.add(value());
            }
        }
        boolean isKept = items.stream().allMatch(String.class::isInstance);
        if (!isKept) {
            reportUnread(position, name, items);
        }
        put(object, name, isKept ? items : List.of(Map.of()));
        return hasRows;
    }

    private void accept(RowPosition position, Object row, String array) {
        sink.boundary();
        if (row instanceof Map<?, ?> fields && fields.size() > 1) {
            fields.forEach((name, value) -> {
                if (value instanceof Map) {
                    reportUnread(position, String.valueOf(name), value);
                }
            });
        }
        rows.accept(position, row, array);
        sink.boundary();
    }

    /**
     * Names a value that is not imported, if it may share its line with a row that has the same address. The scan of the
     * raw text finds the other values, with their exact lines.
     */
    private void reportUnread(RowPosition position, String name, Object value) {
        if (parser.currentLocation().getLineNr() == position.line()) {
            sink.unused(position, "key " + ColumnNames.shortened(name), value.toString());
        }
    }

    private RowPosition beginRow() {
        rowLine = parser.currentTokenLocation().getLineNr();
        rowOffset = parser.currentTokenLocation().getCharOffset();
        return RowPosition.ofLine(rowLine);
    }

    private Object value() throws IOException {
        Object value = switch (parser.currentToken()) {
            case START_OBJECT -> object();
            case START_ARRAY -> array();
            case VALUE_NULL -> "";
            case VALUE_NUMBER_FLOAT -> parser.getText().replaceFirst("\\.0+$", "");
            default -> parser.getText();
        };
        if (parser.currentLocation().getCharOffset() - rowOffset > SourceLimits.ROW_CHARS_MAX) {
            throw tooLong();
        }
        return value;
    }

    private Map<String, Object> object() throws IOException {
        Map<String, Object> object = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            put(object, name, value());
        }
        return object;
    }

    private List<Object> array() throws IOException {
        List<Object> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value());
        }
        return items;
    }

    private void put(Map<String, Object> object, String name, Object value) {
        Object earlier = object.put(name, value);
        if (earlier != null && !earlier.equals(value)) {
            throw invalid("The JSON object has two values for " + ColumnNames.shortened(name) + ".");
        }
        if (object.size() > SourceLimits.COLUMNS_MAX) {
            throw invalid("The JSON object has more than " + SourceLimits.COLUMNS_MAX + " keys.");
        }
    }

    private InvalidFileException explain(JsonProcessingException failure) {
        String message = failure.getOriginalMessage();
        if (failure instanceof StreamConstraintsException) {
            if (message.contains("nesting")) {
                return invalid("The JSON is nested more than " + SourceLimits.NESTING_MAX + " levels deep.");
            }
            return message.startsWith("String") ? tooLong() : invalid("A JSON key or number is too long.");
        }
        if (failure instanceof JsonEOFException || message.startsWith("Unexpected end-of-input")) {
            return invalid("The text is not valid JSON: the file ends inside a value, so it may be cut off.");
        }
        // Jackson quotes an unknown token, which may be a password, and appends advice for programmers.
        String cause = message.replaceFirst("(?s)((?<=token) '|: (enable|maybe|was expecting \\(JSON)| \\(for ).*", "");
        return invalid(
                "The text is not valid JSON at line " + parser.currentLocation().getLineNr() + ", column "
                        + parser.currentLocation().getColumnNr() + ": "
                        + cause.substring(0, Math.min(cause.length(), 120)) + ".");
    }

    private InvalidFileException tooLong() {
        return invalid("The JSON row is longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
    }

    /** Names the line in which the current row begins, or the parser's line between rows. */
    private InvalidFileException invalid(String message) {
        return new InvalidFileException(
                RowPosition.ofLine(
                        rowLine > 0 ? rowLine : parser.currentLocation().getLineNr()),
                message);
    }
}
