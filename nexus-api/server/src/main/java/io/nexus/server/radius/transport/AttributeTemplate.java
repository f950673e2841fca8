package io.nexus.server.radius.transport;

import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Expands a setting that names attributes of the request, such as {@code homes-{NAS-Identifier}}. Stateless. */
final class AttributeTemplate {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");

    private AttributeTemplate() {}

    /**
     * Returns the text, or null if the request lacks one of the attributes: {@code homes-} might be another pool. A value
     * is inserted as it is, so its braces and commas mean nothing.
     */
    static @Nullable String expand(String template, Map<String, List<String>> attributes) {
        Matcher placeholder = PLACEHOLDER.matcher(template);
        StringBuilder text = new StringBuilder();
        while (placeholder.find()) {
            String name = Objects.requireNonNullElse(
                    AttributeDictionary.canonicalName(placeholder.group(1)), placeholder.group(1));
            String value = AttributeText.decode(
                    attributes.getOrDefault(name, List.of("")).get(0));
            if (value.isEmpty()) {
                return null;
            }
            placeholder.appendReplacement(text, Matcher.quoteReplacement(value));
        }
        return placeholder.appendTail(text).toString();
    }
}
