package io.nexus.server.service.record;

/** The name and type of one field of a record. */
public record RecordField(String name, Type type) {
    public enum Type {
        /** Text of up to 256 characters. */
        TEXT,
        /** A subscriber id, stored in the same form as in allocations. */
        SUBSCRIBER,
        /** A MAC address of six octets, stored in lower case with colons. */
        MAC,
        /** A non-negative integer. */
        COUNT,
        /** Unix seconds; 0 if unknown. */
        TIME,
        /** A map from names to texts. */
        MAP
    }
}
