package io.nexus.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Role;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RequestFingerprintTest {
    /** A component that the fingerprint omits would let a different request pass as a retry. */
    @Test
    void everyComponentOfAPoolRequest_changesTheFingerprint() throws ReflectiveOperationException {
        Requests.NewPool released = RequestHashTest.withEverySetting("p", AllocPolicy.LRU, HoldPolicy.STRICT);
        Record full = new Requests.NewPool(
                released.id(),
                released.cidr(),
                released.prefixLength(),
                released.gateway(),
                released.exclusions(),
                released.dns(),
                released.space(),
                released.defaultTtlSeconds(),
                released.metadata(),
                released.terms(),
                released.replicas(),
                new Requests.PoolOptions(
                        "10.1.0.10-10.1.0.99", true, "Framed-IP-Address", 28, "10.1.0.64/27", List.of("10.1.0.11")));
        Record plain = NewPools.of("q", "", 0, "", List.of(), List.of(), "", 0, Map.of());

        assertThat(withOneComponentOf(full, plain))
                .hasSizeGreaterThan(20)
                .allSatisfy((component, changed) -> assertThat(RequestFingerprint.of(changed))
                        .as(component)
                        .isNotEqualTo(RequestFingerprint.of(plain)));
    }

    @Test
    void valueWithoutAFixedText_isRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> RequestFingerprint.of(Role.BNG));
        assertThatIllegalArgumentException().isThrownBy(() -> RequestFingerprint.of(Set.of("unordered")));
    }

    /** Returns copies of {@code base} by component name, each with that one component from {@code source}. */
    private static Map<String, Object> withOneComponentOf(Object source, Object base)
            throws ReflectiveOperationException {
        RecordComponent[] components = base.getClass().getRecordComponents();
        Constructor<?> constructor = base.getClass()
                .getConstructor(
                        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = components[i].getAccessor().invoke(base);
        }
        Map<String, Object> copies = new TreeMap<>();
        for (int i = 0; i < values.length; i++) {
            Object value = components[i].getAccessor().invoke(source);
            Map<String, Object> replacements = value instanceof Record
                    ? withOneComponentOf(value, values[i])
                    : Map.of(components[i].getName(), value);
            for (Map.Entry<String, Object> replacement : replacements.entrySet()) {
                Object[] changed = values.clone();
                changed[i] = replacement.getValue();
                copies.put(replacement.getKey(), constructor.newInstance(changed));
            }
        }
        return copies;
    }
}
