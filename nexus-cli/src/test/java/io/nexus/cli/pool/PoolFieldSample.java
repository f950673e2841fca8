package io.nexus.cli.pool;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.nexus.api.v1.PoolSpec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two valid pools that differ in one field of {@link PoolSpec}. The value in {@code sample} is not the field's default,
 * so a step that drops the field cannot arrive at that value by accident.
 */
record PoolFieldSample(FieldDescriptor field, PoolSpec base, PoolSpec sample) {
    private static final String IPV4 = "cidr: '10.0.0.0/24'";
    private static final String IPV6 = "cidr: '2001:db8::/48' prefix_length: 64";
    private static final String RANGE = "range: '10.0.0.10-10.0.0.100'";

    private static final AtomicInteger LAST_NUMBER = new AtomicInteger();

    /**
     * The base pool and the sample value of each field, in protobuf's text format and as a node returns them. A
     * {@code #} stands for the number of the sample.
     */
    private static final Map<String, Texts> TEXTS = Map.ofEntries(
            entry("id", new Texts(IPV4, "'offices-#'")),
            entry("cidr", new Texts(IPV4, "'10.0.0.0/23'")),
            entry("prefix_length", new Texts(IPV6, "56")),
            entry("gateway", new Texts(IPV4, "'10.0.0.254'")),
            entry("exclusions", new Texts(IPV4, "['10.0.0.16/28', '10.0.0.64/28']")),
            entry("dns", new Texts(IPV4, "['192.0.2.53', '192.0.2.54']")),
            entry("space", new Texts(IPV4, "'wholesale-#'")),
            entry("default_ttl_seconds", new Texts(IPV4, "7200")),
            entry("metadata", new Texts(IPV4, "{key: 'site' value: 'north'}")),
            entry("policy", new Texts(IPV4, "ALLOC_POLICY_LRU")),
            entry("hold_policy", new Texts(IPV4, "HOLD_POLICY_STRICT")),
            entry("hold_seconds", new Texts(IPV4, "101")),
            entry("quarantine_seconds", new Texts(IPV4, "102")),
            entry("decline_seconds", new Texts(IPV4, "103")),
            entry("offer_seconds", new Texts(IPV4, "104")),
            entry("subscriber_limit", new Texts(IPV4, "3")),
            entry("thresholds", new Texts(IPV4, "[70, 90]")),
            entry("threshold_hysteresis", new Texts(IPV4 + " thresholds: 80", "7")),
            entry("draining", new Texts(IPV4, "true")),
            entry("replicas", new Texts(IPV4, "1")),
            entry("history_seconds", new Texts(IPV4, "86400")),
            entry("range", new Texts(RANGE, "'10.0.0.10-10.0.0.120'")),
            entry("all_addresses", new Texts(IPV4, "true")),
            entry("radius_attribute", new Texts(IPV6, "'Delegated-IPv6-Prefix'")),
            entry("block_length", new Texts(IPV4, "28")),
            entry("shared_range", new Texts(IPV4, "'10.0.0.128/25'")),
            entry("on_request", new Texts(IPV4, "['10.0.0.32/28', '10.0.0.96/28']")));

    private record Texts(String basePool, String value) {}

    /**
     * Returns pools with an id and an address space that no other sample has, so that all tests can share one node.
     * Fails the test if the field has no sample value.
     */
    static PoolFieldSample of(FieldDescriptor field) throws TextFormat.ParseException {
        Texts texts = TEXTS.get(field.getName());
        assertThat(texts)
                .withFailMessage(
                        "PoolSpec.%s has no sample value. Add a valid value other than its default to"
                                + " PoolFieldSample.TEXTS, and then carry the field through each step that fails.",
                        field.getName())
                .isNotNull();
        String number = Integer.toString(LAST_NUMBER.incrementAndGet());
        String baseText = "id: 'homes-#' space: 'retail-#' " + texts.basePool();
        String valueText = field.getName() + ": " + texts.value();
        PoolSpec base = TextFormat.parse(baseText.replace("#", number), PoolSpec.class);
        PoolSpec value = TextFormat.parse(valueText.replace("#", number), PoolSpec.class);
        return new PoolFieldSample(
                field, base, base.toBuilder().mergeFrom(value).build());
    }

    /** Asserts that a pool has the sample value. */
    void assertCarriedBy(PoolSpec pool) {
        assertThat(valueIn(pool)).as(field.getName()).isEqualTo(valueIn(sample));
    }

    /** Returns the field's value in a form that can be compared, even if the field is repeated. */
    Object valueIn(PoolSpec pool) {
        Object value = pool.getField(field);
        return value instanceof List<?> list ? List.copyOf(list) : value;
    }

    @Override
    public String toString() {
        return field.getName();
    }
}
