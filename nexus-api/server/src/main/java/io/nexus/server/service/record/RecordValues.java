package io.nexus.server.service.record;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes a record's fields for storage, as JSON with sorted keys, so that nodes of different versions can read each
 * other's records. This is part of the durable format. Thread-safe.
 */
public final class RecordValues {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DeserializationFeature.USE_LONG_FOR_INTS);

    private static final ObjectReader FIELDS = JSON.readerFor(new TypeReference<TreeMap<String, Object>>() {});

    private RecordValues() {}

    static byte[] encode(Map<String, Object> fields) {
        try {
            return JSON.writeValueAsBytes(fields);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("A record cannot be encoded as JSON.", e);
        }
    }

    /**
     * Returns whether two encoded records differ at most in their numbers, without decoding them. For example,
     * {@code {"a":9,"b":"1"}} has the same texts as {@code {"a":10,"b":"1"}}, but not as {@code {"a":9,"b":"2"}}.
     */
    public static boolean haveSameTexts(byte[] one, byte[] other) {
        boolean isInText = false;
        boolean isEscaped = false;
        for (int i = 0, j = 0; ; i++, j++) {
            if (!isInText) {
                i = skipDigits(one, i);
                j = skipDigits(other, j);
            }
            if (i == one.length || j == other.length || one[i] != other[j]) {
                return i == one.length && j == other.length;
            }
            isInText ^= one[i] == '"' && !isEscaped;
            isEscaped = one[i] == '\\' && !isEscaped;
        }
    }

    private static int skipDigits(byte[] json, int from) {
        int end = from;
        while (end < json.length && json[end] >= '0' && json[end] <= '9') {
            end++;
        }
        return end;
    }

    static Map<String, Object> decode(byte[] bytes) {
        try {
            return FIELDS.readValue(bytes);
        } catch (IOException e) {
            throw new IllegalStateException("A stored record is not valid JSON.", e);
        }
    }
}
