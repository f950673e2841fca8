package io.nexus.cli.apply;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.config.YamlDocument;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.statemachine.model.Parsed;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** One object of a configuration file. It remembers where its fields stand, so that later checks can name their lines. */
final class Definition {
    /** Places a new single-replica pool. The API has this field next to the pool's settings, and a file has it among them. */
    static final String NODE = "node";

    private final ObjectKind kind;
    private final YamlDocument yaml;
    private final Node node;
    private final String path;
    private final Map<String, Node> valueNodes = new HashMap<>();
    private final Message message;

    /** Parses a mapping, and reports each unknown field and each value of the wrong type to the document. */
    Definition(ObjectKind kind, YamlDocument yaml, Node node, int index) {
        this.kind = kind;
        this.yaml = yaml;
        this.node = node;
        this.path = kind.section + "[" + index + "]";
        this.message = parse();
    }

    private Message parse() {
        Map<String, FieldDescriptor> known = new LinkedHashMap<>();
        kind.fields().forEach(field -> known.put(field.getName(), field));
        Message.Builder builder = kind.prototype.newBuilderForType();
        if (kind == ObjectKind.POOL) {
            known.put(NODE, CreatePoolRequest.getDescriptor().findFieldByName(NODE));
        }
        String example = known.keySet().iterator().next();
        for (NodeTuple entry : yaml.entries(node, path, "fields such as \"" + example + ": NAME\"")) {
            String name = YamlDocument.scalar(entry.getKeyNode());
            Node value = entry.getValueNode();
            FieldDescriptor field = known.get(name);
            String refusal = kind.refusedFields.get(name);
            if (refusal != null) {
                yaml.error(entry.getKeyNode(), path + "." + name, refusal);
            } else if (field == null) {
                yaml.reportUnknown(entry.getKeyNode(), "field", path + "." + name, known.keySet());
            } else if (!field.isRepeated() || !isNull(value)) { // a list whose lines are all comments is null
                valueNodes.put(name, value);
                set(builder, field, value, path + "." + name);
            }
        }
        return builder.build();
    }

    private void set(Message.Builder builder, FieldDescriptor field, Node value, String fieldPath) {
        if (field.isMapField()) {
            List<FieldDescriptor> keyAndValue = field.getMessageType().getFields();
            for (NodeTuple entry : yaml.entries(value, fieldPath, "entries such as \"NAME: VALUE\"")) {
                String key = YamlDocument.scalar(entry.getKeyNode());
                scalar(entry.getValueNode(), keyAndValue.get(1), fieldPath + "." + key)
                        .ifPresent(text -> builder.addRepeatedField(
                                field,
                                builder.newBuilderForField(field)
                                        .setField(keyAndValue.get(0), key)
                                        .setField(keyAndValue.get(1), text)
                                        .build()));
            }
        } else if (!field.isRepeated()) {
            scalar(value, field, fieldPath)
                    .filter(parsed -> !field.getName().equals(NODE))
                    .ifPresent(parsed -> builder.setField(field, parsed));
        } else if (value instanceof SequenceNode list) {
            for (Node element : list.getValue()) {
                scalar(element, field, fieldPath).ifPresent(parsed -> builder.addRepeatedField(field, parsed));
            }
        } else {
            yaml.error(value, fieldPath, "expected a list such as [A, B], got " + YamlDocument.describe(value));
        }
    }

    private Optional<Object> scalar(Node value, FieldDescriptor field, String fieldPath) {
        if (value instanceof SequenceNode && Set.of("cidr", "range").contains(field.getName())) {
            yaml.error(value, fieldPath, "expected one value, got a list. " + PoolRequestValidator.ONE_RANGE_ADVICE);
            return Optional.empty();
        }
        if (!(value instanceof ScalarNode scalar)) {
            yaml.error(
                    value,
                    fieldPath,
                    "expected one value, got " + YamlDocument.describe(value)
                            + "; quote a value that ends with a colon, or contains [ ] { or }");
            return Optional.empty();
        }
        if (isNull(value)) {
            yaml.error(value, fieldPath, "the value is missing; omit the field to get its default");
            return Optional.empty();
        }
        Parsed<Object> parsed = FieldValues.parse(scalar.getValue(), field);
        if (!parsed.isOk()) {
            yaml.error(value, fieldPath, parsed.problem() + ", got " + YamlDocument.describe(value));
            return Optional.empty();
        }
        return Optional.of(parsed.get());
    }

    /** Knows all of YAML's spellings of null, which the parser's default schema does not. */
    static boolean isNull(Node value) {
        return value instanceof ScalarNode scalar
                && scalar.isPlain()
                && scalar.getValue().matches("|~|null|Null|NULL");
    }

    /** Returns the fields as the file spells them, in a message of the kind's type. */
    Message message() {
        return message;
    }

    /** Returns whether the file gives the field a value, which may be the default or an empty list. */
    boolean states(String field) {
        return valueNodes.containsKey(field);
    }

    /** Returns the {@link #NODE} of a pool, or an empty text. */
    String nodeName() {
        return valueNodes.get(NODE) instanceof ScalarNode name ? name.getValue() : "";
    }

    /** Returns the file, line and column of a field, or of the whole object if the file omits that field. */
    String position(String field) {
        return yaml.position(valueNodes.getOrDefault(field, node));
    }

    void error(@Nullable String field, String problem) {
        if (field == null) {
            yaml.error(node, path, problem);
        } else {
            String repeated = field + ": ";
            yaml.error(
                    valueNodes.getOrDefault(field, node),
                    path + "." + field,
                    problem.startsWith(repeated) ? problem.substring(repeated.length()) : problem);
        }
    }

    /** Runs a validator of the API. If that refuses the object, this reports the problem at its field and returns nothing. */
    <T> Optional<T> validated(Supplier<T> validator) {
        try {
            return Optional.of(validator.get());
        } catch (ProblemException invalid) {
            error(invalid.problem().field(), invalid.problem().message());
            return Optional.empty();
        }
    }
}
