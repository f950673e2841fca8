package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.InvalidCellException.reject;
import static io.nexus.cli.transfer.validation.InvalidCellException.require;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.TerminalText;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses the cells of a pool. Lists are separated by semicolons, which a backslash escapes inside a value. */
final class PoolParser {
    private PoolParser() {}

    /** Returns the pool with its addresses in the cluster's notation, so that a repeated import finds it unchanged. */
    static KnownPool parse(Map<String, String> cells) {
        PoolSpec.Builder pool = PoolSpec.newBuilder();
        cells.forEach((name, text) -> {
            FieldDescriptor field = PoolSpec.getDescriptor().findFieldByName(name);
            if (field != null && !text.isEmpty()) {
                put(pool, field, text);
            }
        });
        if (pool.getRange().isEmpty() && PoolRange.isRange(pool.getCidr())) {
            pool.setRange(pool.getCidr()).clearCidr();
        }
        if (!pool.getRange().isEmpty()) {
            pool.setRange(require("range", PoolRange.parse(pool.getRange(), pool.getPrefixLength()))
                    .firstToLast());
        }
        if (!pool.getCidr().isEmpty()) {
            pool.setCidr(require("cidr", TypedAddresses.subnet(pool.getCidr())).toString());
        }
        for (int i = 0; i < pool.getExclusionsCount(); i++) {
            pool.setExclusions(
                    i,
                    require("exclusions", TypedAddresses.range(pool.getExclusions(i)))
                            .toString());
        }
        for (int i = 0; i < pool.getOnRequestCount(); i++) {
            pool.setOnRequest(
                    i,
                    require("on_request", TypedAddresses.range(pool.getOnRequest(i)))
                            .toString());
        }
        if (!pool.getGateway().isEmpty()) {
            pool.setGateway(require("gateway", TypedAddresses.address(pool.getGateway()))
                    .address());
        }
        for (int i = 0; i < pool.getDnsCount(); i++) {
            pool.setDns(
                    i, require("dns", TypedAddresses.address(pool.getDns(i))).address());
        }
        reject("id", Ids.poolProblem(pool.getId()));
        return KnownPool.of(pool.build());
    }

    private static void put(PoolSpec.Builder pool, FieldDescriptor field, String text) {
        if (field.getNumber() == PoolSpec.METADATA_FIELD_NUMBER) {
            for (String pair : split(text)) {
                int equals = indexOfUnescaped(pair, '=', 0);
                if (equals <= 0) {
                    throw new InvalidCellException(
                            field.getName(), TerminalText.quote(pair) + " is not of the form key=value.");
                }
                pool.putMetadata(unescaped(pair.substring(0, equals)), unescaped(pair.substring(equals + 1)));
            }
        } else if (field.isRepeated()) {
            split(text)
                    .forEach(part -> pool.addRepeatedField(
                            field, value(field, unescaped(part).strip())));
        } else {
            pool.setField(field, value(field, text));
        }
    }

    private static Object value(FieldDescriptor field, String text) {
        String name = field.getName();
        return switch (field.getJavaType()) {
            case LONG -> Long.valueOf(CellText.number(name, text, Long.MAX_VALUE));
            case INT -> Integer.valueOf((int) CellText.number(name, text, CellText.UINT32_MAX));
            case BOOLEAN -> Boolean.valueOf(CellText.bool(name, text));
            case ENUM -> CellText.constant(name, text, field.getEnumType());
            default -> text;
        };
    }

    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int end = indexOfUnescaped(text, ';', 0); end >= 0; end = indexOfUnescaped(text, ';', start)) {
            parts.add(text.substring(start, end));
            start = end + 1;
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static int indexOfUnescaped(String text, char wanted, int start) {
        for (int i = start; i < text.length(); i += text.charAt(i) == '\\' ? 2 : 1) {
            if (text.charAt(i) == wanted) {
                return i;
            }
        }
        return -1;
    }

    private static String unescaped(String text) {
        return text.replaceAll("(?s)\\\\(.)", "$1");
    }
}
