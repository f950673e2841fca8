package io.nexus.api.service.record;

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
final class RecordValues {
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

    static Map<String, Object> decode(byte[] bytes) {
        try {
            return FIELDS.readValue(bytes);
        } catch (IOException e) {
            throw new IllegalStateException("A stored record is not valid JSON.", e);
        }
    }
}
