package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the URI and body that rlm_rest sends for an Access-Request, from the templates in the shipped configuration.
 * Attributes that a {@link PppoeSubscriber} lacks expand to nothing, as they do in FreeRADIUS. Thread-safe.
 */
final class AccessTemplate {
    @SuppressWarnings("UnnecessaryLambda") // Its identity marks an absent attribute.
    private static final Function<PppoeSubscriber, String> EMPTY = subscriber -> "";

    private static final Map<String, Function<PppoeSubscriber, String>> ATTRIBUTES = Map.of(
            "User-Name", PppoeSubscriber::userName,
            "Acct-Session-Id", PppoeSubscriber::sessionId,
            "Calling-Station-Id", PppoeSubscriber::macAddress,
            "NAS-Identifier", PppoeSubscriber::bngName,
            "NAS-IP-Address", subscriber -> PoolLedger.formatAddress(subscriber.bngAddress()),
            "NAS-Port", subscriber -> Integer.toString(subscriber.number()),
            "NAS-Port-Id", PppoeSubscriber::portId,
            "Packet-Authentication-Vector",
                    subscriber -> "0x" + subscriber.sessionId().repeat(4),
            "Packet-Src-IP-Address", subscriber -> "127.0.0.1",
            "control:Pool-Name", PppoeSubscriber::pool);
    private static final Pattern REFERENCE = Pattern.compile("([\\w:-]+)(?:\\[(\\*|\\d+)])?");

    private final Function<PppoeSubscriber, String> uri;
    private final Function<PppoeSubscriber, String> body;

    /** @param requests the text of {@code mods-config/nexus/requests} */
    AccessTemplate(String requests) {
        this.uri = compile(setting(requests, "uri").replace("${..connect_uri}", ""));
        this.body = compile(setting(requests, "data"));
    }

    String uri(PppoeSubscriber subscriber) {
        return uri.apply(subscriber);
    }

    String body(PppoeSubscriber subscriber) {
        return body.apply(subscriber);
    }

    /** Returns the unquoted value of a setting in the section {@code post-auth}. */
    private static String setting(String requests, String name) {
        String joined = requests.replaceAll("\\\\\n\\s*", "");
        Matcher section = Pattern.compile("(?ms)^post-auth \\{$.*?^}").matcher(joined);
        Matcher line =
                Pattern.compile("(?m)^\\s*" + name + " = \"(.*)\"$").matcher(section.find() ? section.group() : "");
        if (!line.find()) {
            throw unsupported("post-auth without " + name);
        }
        return line.group(1).replace("\\\"", "\"");
    }

    private static Function<PppoeSubscriber, String> compile(String template) {
        List<Function<PppoeSubscriber, String>> parts = new ArrayList<>();
        StringBuilder literal = new StringBuilder();
        int at = 0;
        for (int start = template.indexOf("%{"); start >= 0; start = template.indexOf("%{", at)) {
            literal.append(template, at, start);
            at = endOfExpansion(template, start);
            Function<PppoeSubscriber, String> expansion = expansion(template.substring(start + 2, at - 1));
            if (!expansion.equals(EMPTY)) {
                String text = literal.toString();
                literal.setLength(0);
                parts.add(subscriber -> text);
                parts.add(expansion);
            }
        }
        String rest = literal.append(template, at, template.length()).toString();
        if (parts.isEmpty() && rest.isEmpty()) {
            return EMPTY;
        }
        return subscriber -> {
            StringBuilder text = new StringBuilder(template.length());
            parts.forEach(part -> text.append(part.apply(subscriber)));
            return text.append(rest).toString();
        };
    }

    /** Returns the index after the brace that closes the expansion at {@code start}. */
    private static int endOfExpansion(String template, int start) {
        int depth = 0;
        for (int at = start; at < template.length(); at++) {
            if (template.charAt(at) == '{') {
                depth++;
            } else if (template.charAt(at) == '}' && --depth == 0) {
                return at + 1;
            }
        }
        throw unsupported(template.substring(start));
    }

    private static Function<PppoeSubscriber, String> expansion(String expression) {
        if (expression.startsWith("jsonquote:")) { // No generated value needs quoting.
            return compile(expression.substring("jsonquote:".length()));
        }
        if (expression.startsWith("hex:")) {
            Function<PppoeSubscriber, String> value = expansion(expression.substring("hex:".length()));
            return value.equals(EMPTY)
                    ? EMPTY
                    : value.andThen(text -> HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)));
        }
        int alternative = expression.startsWith("%{") ? endOfExpansion(expression, 0) : 0;
        if (expression.startsWith(":-", alternative)) {
            Function<PppoeSubscriber, String> first = compile(expression.substring(0, alternative));
            return first.equals(EMPTY) ? compile(expression.substring(alternative + 2)) : first;
        }
        Matcher reference = REFERENCE.matcher(expression);
        if (!reference.matches()) {
            throw unsupported("%{" + expression + "}");
        }
        String index = reference.group(2);
        boolean hasFirstValue = index == null || index.equals("*") || index.equals("0");
        return hasFirstValue ? ATTRIBUTES.getOrDefault(reference.group(1), EMPTY) : EMPTY;
    }

    private static CommandException unsupported(String what) {
        return new CommandException(
                ExitCode.FAILED, "The benchmark cannot expand this part of mods-config/nexus/requests: " + what);
    }
}
