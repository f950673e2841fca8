package io.nexus.cli.transfer.reader.dhcp;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses Kea's configuration and the output of its control API as a stream, one object at a time. */
final class KeaJson {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .enable(JsonReadFeature.ALLOW_MISSING_VALUES) // Kea tolerates surplus commas.
            .enable(JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
            .enable(JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS) // As in "t1-percent": .5
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(SourceLimits.NESTING_MAX)
                    .maxStringLength(SourceLimits.ROW_CHARS_MAX)
                    .build())
            .build();
    private static final Pattern START = Pattern.compile("(?s)(?:\\s++|(?:#|//)[^\\r\\n]*+|/\\*.*?\\*/)*+[\\[{]");
    private static final Pattern CONFIGURATION = Pattern.compile("\"Dhcp[46]\"\\s*+:");
    private static final Pattern LEASE = Pattern.compile("\"valid-lft\"\\s*+:");
    private static final Pattern RESPONSE = Pattern.compile("[\\s\\[]*+\\{\\s*+(?:\"result\"\\s*+:\\s*+[0-9]++[\\s,]*+"
            + "|\"text\"\\s*+:\\s*+\"(?:[^\"\\\\]++|\\\\.)*+\"[\\s,]*+)*+(?:\"arguments\"\\s*+:\\s*+\\{|(?<!\\{)})");

    private final JsonParser parser;
    private final KeaText text;
    private final KeaInterpreter interpreter;
    private RangeScope scope = new RangeScope(null);

    private KeaJson(JsonParser parser, KeaText text, KeaInterpreter interpreter) {
        this.parser = parser;
        this.text = text;
        this.interpreter = interpreter;
    }

    /** Returns whether an object or array follows the leading comments. */
    static boolean isJson(String head) {
        return START.matcher(head).lookingAt();
    }

    /** Leaves leases to which a user has added {@code subscriber_id} to the reader of plain JSON. */
    static boolean recognizes(String head) {
        boolean hasSubscribers = head.contains("\"subscriber_id\"") && !head.contains("\"" + KeaObject.CONTEXT + "\"");
        return isJson(head)
                && (CONFIGURATION.matcher(head).find()
                        || RESPONSE.matcher(head).lookingAt()
                        || (LEASE.matcher(head).find() && !hasSubscribers));
    }

    static void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        String description = CONFIGURATION.matcher(file.head()).find() ? "Kea configuration" : "Kea control API output";
        KeaInterpreter interpreter = new KeaInterpreter(description, options, sink);
        IncludedFiles includes = new IncludedFiles(file, sink);
        try (KeaText text = new KeaText(file, includes);
                JsonParser parser = JSON.createParser(text)) {
            new KeaJson(parser, text, interpreter).readAll();
        }
        includes.report();
        interpreter.finish();
    }

    /** Reads every top-level value. The parser's messages are not passed on, because they may quote a password. */
    private void readAll() throws IOException {
        try {
            while (parser.nextToken() != null) {
                readValue("", new ArrayList<>(), 0);
            }
        } catch (JsonProcessingException e) {
            throw new InvalidFileException(
                    text.position(parser.currentLocation().getLineNr()),
                    e instanceof StreamConstraintsException
                            ? "The JSON is nested more than " + SourceLimits.NESTING_MAX
                                    + " deep, or a value is too long."
                            : "The JSON is malformed or incomplete.");
        }
    }

    /**
     * Passes the objects of the current value to the interpreter, and adds its scalars to a list.
     *
     * @param chars the characters that the enclosing object has retained so far
     * @return that number with the added scalars
     */
    private int readValue(String key, List<String> scalars, int chars) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.VALUE_NULL) {
            return chars;
        }
        if (token == JsonToken.START_ARRAY) {
            int total = chars;
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                total = readValue(key, scalars, total);
            }
            return total;
        }
        if (token == JsonToken.START_OBJECT && !key.equals(KeaObject.CONTEXT)) {
            readObject(key);
            return chars;
        }
        String scalar = token == JsonToken.START_OBJECT ? objectText() : parser.getText();
        scalars.add(scalar);
        return checked(chars + scalar.length() + 1);
    }

    private void readObject(String key) throws IOException {
        RowPosition position = position();
        Map<String, List<String>> members = new LinkedHashMap<>();
        RangeScope enclosing = scope;
        scope = new RangeScope(enclosing);
        int chars = 0;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            List<String> scalars = members.computeIfAbsent(name, unused -> new ArrayList<>(1));
            chars = readValue(name, scalars, checked(chars + name.length() + 1));
        }
        interpreter.accept(new KeaObject(position, key, members, scope));
        scope = enclosing;
    }

    private String objectText() throws IOException {
        StringWriter json = new StringWriter();
        try (JsonGenerator generator = JSON.createGenerator(json)) {
            generator.copyCurrentEvent(parser);
            while (!generator.getOutputContext().inRoot()) {
                parser.nextToken();
                generator.copyCurrentEvent(parser);
                checked(json.getBuffer().length());
            }
        }
        return json.toString();
    }

    private int checked(int chars) {
        if (chars > SourceLimits.ROW_CHARS_MAX) {
            throw new InvalidFileException(
                    position(),
                    "The values of an object are longer than " + SourceLimits.ROW_CHARS_MAX + " characters.");
        }
        return chars;
    }

    private RowPosition position() {
        return text.position(parser.currentTokenLocation().getLineNr());
    }
}
