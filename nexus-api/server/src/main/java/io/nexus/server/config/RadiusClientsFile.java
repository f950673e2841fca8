package io.nexus.server.config;

import io.nexus.server.config.RadiusClient.Forwarding;
import io.nexus.server.config.RadiusClient.Mode;
import io.nexus.server.config.RadiusClient.SecretOverrides;
import io.nexus.server.config.RadiusClient.Upstream;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TypedAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Parses the RADIUS clients file, which is a YAML list of {@link RadiusClient} entries. No error contains a secret. */
public final class RadiusClientsFile {
    /** The keys whose values are the paths of files with secrets. */
    public static final List<String> SECRET_KEYS =
            List.of("secret_file", "secrets_file", "upstream_secret_file", "disconnect_secret_file");

    public static final int BYTES_MAX = 1 << 20;
    private static final int ENTRIES_MAX = 1_024;
    private static final int NETWORKS_MAX = 1_024;
    private static final int UPSTREAMS_MAX = 8;
    private static final int POOLS_MAX = 16;
    private static final int HIDDEN_MAX = 64;
    private static final int EXEMPTIONS_MAX = 256;
    private static final int TEXT_MAX = 253;
    private static final int UNRESOLVED_SHOWN_MAX = 100;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");
    private static final List<String> REQUIRED = List.of("name", "networks", "mode");
    private static final Set<String> KEYS = new LinkedHashSet<>(List.of(
            "name",
            "networks",
            "secret_file",
            "secrets_file",
            "upstream_secret_file",
            "disconnect_secret_file",
            "hidden",
            "nas_address",
            "mode",
            "upstreams",
            "pools",
            "space",
            "subscriber_id",
            "credential",
            "unsigned",
            "disconnect_port",
            "interim_interval",
            "accounting_on",
            "class",
            "netmask",
            "reauthenticates",
            "no_address",
            "ignore"));

    private final YamlDocument yaml;
    private final List<String> attributes;
    private final Path directory;
    private final UpstreamResolver resolver;
    private final Set<String> names = new HashSet<>();
    private final Map<Prefix, String> entryByNetwork = new HashMap<>();
    private final Map<String, Parsed<SharedSecret>> secrets = new HashMap<>();
    private final Map<String, Parsed<SecretTable>> tables = new HashMap<>();
    private final Map<String, Parsed<Upstream>> upstreams = new HashMap<>();

    private RadiusClientsFile(
            RadiusConfig config, List<String> attributes, YamlDocument yaml, UpstreamResolver resolver) {
        this.attributes = attributes;
        this.yaml = yaml;
        // Symbolic links stay unresolved, because Kubernetes updates a volume by replacing one.
        this.directory = config.clientsFile().toAbsolutePath().resolveSibling("");
        this.resolver = resolver;
    }

    /**
     * Reads the file and the secrets that it names, and resolves the upstreams. It blocks.
     *
     * @param attributes the names of the attributes that a template may use
     * @throws RadiusFileException with up to 100 errors
     */
    public static RadiusClients read(RadiusConfig config, List<String> attributes) {
        return read(config, attributes, InetAddress::getAllByName);
    }

    static RadiusClients read(RadiusConfig config, List<String> attributes, UpstreamResolver.NameService names) {
        Path file = config.clientsFile();
        List<String> errors = new ArrayList<>();
        List<RadiusClient> clients = List.of();
        try {
            Parsed<String> text = ConfigText.read(file, BYTES_MAX);
            if (text.isOk()) {
                YamlDocument yaml = new YamlDocument(file.toString(), text.get(), errors);
                Node root = yaml.compose().orElse(null);
                if (root != null) {
                    clients = new RadiusClientsFile(config, attributes, yaml, new UpstreamResolver(config, names))
                            .entries(root);
                } else if (errors.isEmpty()) {
                    errors.add(file + ": is empty; add an entry, or write [] to serve no client");
                }
            } else {
                errors.add(file + ": " + text.problem());
            }
        } catch (IOException e) {
            errors.add(file + ": cannot be read: " + e + "; check " + ConfigKey.RADIUS_CLIENTS_FILE.path());
        }
        if (!errors.isEmpty()) {
            throw new RadiusFileException(errors, null);
        }
        List<String> unresolved = clients.stream()
                .flatMap(client -> client.upstreams().stream())
                .filter(upstream -> upstream.auth().isUnresolved())
                .map(upstream -> file + ": upstreams: cannot resolve the host name "
                        + ValueKind.quoted(upstream.auth().getHostString()) + "; correct it, or give the IP address")
                .distinct()
                .limit(UNRESOLVED_SHOWN_MAX)
                .toList();
        if (!unresolved.isEmpty()) {
            throw new RadiusFileException(unresolved, clients);
        }
        return new RadiusClients(clients);
    }

    /** Describes no unexpected value, because {@code clients_file} may name a secret file by mistake. */
    private List<RadiusClient> entries(Node root) {
        List<RadiusClient> clients = new ArrayList<>();
        if (!(root instanceof SequenceNode list)) {
            yaml.error(root, "", "expected a list of entries, each beginning like \"- name: bngs\"");
        } else if (list.getValue().size() > ENTRIES_MAX) {
            yaml.error(root, "", "has more than " + ENTRIES_MAX + " entries; list BNGs with equal settings in one");
        } else {
            int number = 0;
            for (Node node : list.getValue()) {
                RadiusClient client = new Entry(node, ++number).read();
                if (client != null) {
                    clients.add(client);
                }
            }
        }
        return clients;
    }

    /** Reads one entry. An invalid value is reported, and then treated as absent. */
    private final class Entry {
        private final Node node;
        private final Map<String, Node> values = new HashMap<>();
        /** Names the entry in errors: by its number until its name is known. */
        private String label;

        Entry(Node node, int number) {
            this.node = node;
            this.label = "entry " + number;
        }

        @Nullable
        RadiusClient read() {
            if (!(node instanceof MappingNode)) {
                yaml.error(node, label, "expected keys like \"name: bngs\"");
                return null;
            }
            List<NodeTuple> tuples = yaml.entries(node, label, "keys");
            tuples.forEach(tuple -> values.put(YamlDocument.scalar(tuple.getKeyNode()), tuple.getValueNode()));
            String name = one("name", this::name);
            label = name == null ? label : name;
            checkKeys(tuples);
            List<Prefix> networks = list("networks", NETWORKS_MAX, this::network);
            SharedSecret secret = secret("secret_file");
            SecretOverrides overrides = new SecretOverrides(
                    one(
                            "secrets_file",
                            file -> tables.computeIfAbsent(file, key -> SecretFile.readTable(directory, key))),
                    secret("upstream_secret_file"),
                    secret("disconnect_secret_file"));
            Forwarding forwarding = new Forwarding(
                    list("hidden", HIDDEN_MAX, RadiusClientsFile::vendorAttribute),
                    "source".equals(one("nas_address", text -> choice(text, "keep", "source"))));
            String mode = one("mode", text -> choice(text, "shadow", "proxy"));
            if ("proxy".equals(mode) && elements("upstreams").isEmpty()) {
                yaml.error(node, label + ".upstreams", "is required in proxy mode; list the AAA servers");
            }
            List<Upstream> servers =
                    list("upstreams", UPSTREAMS_MAX, text -> upstreams.computeIfAbsent(text, resolver::resolve));
            List<String> pools = list("pools", POOLS_MAX, RadiusClientsFile.this::template);
            String space = optional("space", Parsed::ok, "");
            String subscriberId = optional("subscriber_id", RadiusClientsFile.this::subscriberId, "");
            String credential = optional("credential", Parsed::ok, "");
            List<String> unsigned = list("unsigned", 2, text -> choice(text, "clients", "upstreams"));
            int disconnectPort = optional("disconnect_port", RadiusClientsFile::port, 0);
            InterimInterval interval = optional("interim_interval", RadiusClientsFile::interval, InterimInterval.AUTO);
            String accountingOn = optional("accounting_on", text -> choice(text, "apply", "ignore"), "apply");
            ReplyRules replyRules = new ReplyRules(
                    optional("netmask", RadiusClientsFile::netmask, NetmaskMeaning.AUTO),
                    list("no_address", EXEMPTIONS_MAX, RadiusClientsFile.this::exemption),
                    list("ignore", EXEMPTIONS_MAX, RadiusClientsFile.this::exemption),
                    "always".equals(one("class", text -> choice(text, "auto", "always"))),
                    optional("reauthenticates", RadiusClientsFile::reauthenticates, Reauthenticates.AUTO));
            return name == null || mode == null
                    ? null
                    : new RadiusClient(
                            name,
                            networks,
                            secret,
                            Mode.valueOf(mode.toUpperCase(Locale.ROOT)),
                            servers,
                            pools,
                            space,
                            subscriberId,
                            credential,
                            unsigned.contains("clients"),
                            unsigned.contains("upstreams"),
                            disconnectPort,
                            interval,
                            accountingOn.equals("ignore"),
                            replyRules,
                            overrides,
                            forwarding);
        }

        private @Nullable SharedSecret secret(String key) {
            return one(key, file -> secrets.computeIfAbsent(file, name -> SecretFile.read(directory, name)));
        }

        private void checkKeys(List<NodeTuple> tuples) {
            for (NodeTuple tuple : tuples) {
                String key = YamlDocument.scalar(tuple.getKeyNode());
                if (SECRET_KEYS.contains(key + "_file")) {
                    yaml.error(
                            tuple.getKeyNode(),
                            label + "." + key,
                            "unknown key; write the secret into a file, and name that in " + key + "_file");
                } else if (!KEYS.contains(key)) {
                    // YAML reads "{secret:abc}" as one key, so only the leading word is repeated.
                    String word = key.replaceFirst("(?s)[^\\w-].*", "");
                    yaml.reportUnknown(tuple.getKeyNode(), "key", label + "." + word, KEYS);
                }
            }
            REQUIRED.stream()
                    .filter(key -> elements(key).isEmpty())
                    .forEach(key -> yaml.error(node, label + "." + key, "is required"));
            if (elements("secret_file").isEmpty() && elements("secrets_file").isEmpty()) {
                yaml.error(node, label + ".secret_file", "is required, unless the entry has a secrets_file");
            }
            if (values.containsKey("credential") && elements("credential").isEmpty()) {
                // An unset variable in a template must not lift the limit.
                yaml.error(node, label + ".credential", "is empty; name a credential, or remove the key for no limit");
            }
        }

        private Parsed<String> name(String text) {
            Parsed<Object> name = ValueKind.name().read().apply(text);
            if (!name.isOk()) {
                return Parsed.bad("%s", String.valueOf(name.problem()));
            }
            return names.add(text) ? Parsed.ok(text) : Parsed.bad("another entry is named %s; rename one", text);
        }

        private Parsed<Prefix> network(String text) {
            Parsed<Prefix> network = TypedAddresses.addressOrSubnet(text);
            String other = network.isOk() ? entryByNetwork.putIfAbsent(network.get(), label) : null;
            return other == null
                    ? network
                    : Parsed.bad("%s is already listed in %s; remove one of the two", text, other);
        }

        /** Returns the elements of a list. A single value counts as a list of one, and an empty value as none. */
        private List<Node> elements(String key) {
            Node value = values.get(key);
            if (value instanceof SequenceNode list) {
                return list.getValue();
            }
            return value == null || isEmpty(value) ? List.of() : List.of(value);
        }

        private <T> List<T> list(String key, int max, Function<String, Parsed<T>> parser) {
            List<Node> elements = elements(key);
            if (elements.size() > max) {
                yaml.error(
                        elements.get(max), label + "." + key, "has more than " + max + " values, which is the limit");
                return List.of();
            }
            List<T> parsed = new ArrayList<>();
            for (Node element : elements) {
                T value = parse(
                        key,
                        element,
                        text -> text.contains(",")
                                ? Parsed.bad("has several values in one; write a list, like [a, b]")
                                : parser.apply(text));
                if (value != null) {
                    parsed.add(value);
                }
            }
            return parsed;
        }

        private <T> T optional(String key, Function<String, Parsed<T>> parser, T absent) {
            T value = one(key, parser);
            return value == null ? absent : value;
        }

        private <T> @Nullable T one(String key, Function<String, Parsed<T>> parser) {
            Node value = values.get(key);
            return value == null || elements(key).isEmpty() ? null : parse(key, value, parser);
        }

        private <T> @Nullable T parse(String key, Node value, Function<String, Parsed<T>> parser) {
            Parsed<T> parsed;
            if (!(value instanceof ScalarNode scalar)) {
                parsed = Parsed.bad("expected one value; quote it if it begins with [ or {");
            } else if (isEmpty(scalar)) {
                parsed = Parsed.bad("has an empty element; remove it");
            } else if (scalar.getValue().length() > TEXT_MAX
                    || scalar.getValue().strip().chars().anyMatch(Character::isISOControl)) {
                parsed = Parsed.bad("expected one line of at most %d characters", TEXT_MAX);
            } else {
                parsed = parser.apply(scalar.getValue().strip());
            }
            if (parsed.problem() != null) {
                yaml.error(value, label + "." + key, parsed.problem());
            }
            return parsed.value();
        }
    }

    private static boolean isEmpty(Node node) {
        return node instanceof ScalarNode scalar
                && (YamlDocument.isNull(node) || scalar.getValue().isBlank());
    }

    private static Parsed<String> choice(String text, String first, String second) {
        String word = text.toLowerCase(Locale.ROOT);
        return word.equals(first) || word.equals(second)
                ? Parsed.ok(word)
                : ValueKind.expected(first + " or " + second, text);
    }

    /** Checks text that may name attributes, such as {@code homes-{NAS-Identifier}}. */
    private Parsed<String> template(String text) {
        if (!text.matches("([^{}%]|%(?!\\{)|\\{[\\w.-]+\\})*")) {
            return ValueKind.expected("attribute names in braces, like \"homes-{NAS-Identifier}\"", text);
        }
        Matcher placeholder = PLACEHOLDER.matcher(text);
        while (placeholder.find()) {
            String name = placeholder.group(1);
            if (!name.equals("Packet-Src-IP-Address") && attributes.stream().noneMatch(name::equalsIgnoreCase)) {
                return unknownAttribute(name);
            }
        }
        return Parsed.ok(text);
    }

    private Parsed<String> subscriberId(String text) {
        return text.contains("{")
                ? template(text)
                : Parsed.bad("would give all subscribers one id; name an attribute, like \"{Calling-Station-Id}\"");
    }

    private static Parsed<String> vendorAttribute(String text) {
        return text.matches("[1-9][0-9]{0,7}\\.[1-9][0-9]{0,2}")
                        && Integer.parseInt(text.substring(text.indexOf('.') + 1)) <= 255
                ? Parsed.ok(text)
                : ValueKind.expected("VENDOR.NUMBER like 4874.58, with a number from 1 to 255", text);
    }

    private static Parsed<Integer> port(String text) {
        Parsed<Object> port = ValueKind.count(1, 65_535).read().apply(text);
        return port.isOk() ? Parsed.ok((Integer) port.get()) : ValueKind.expected("a port, usually 3799", text);
    }

    private static Parsed<InterimInterval> interval(String text) {
        return InterimInterval.parse(text)
                .map(Parsed::ok)
                .orElseGet(() -> ValueKind.expected("auto, none, or seconds from 1 to 86400", text));
    }

    private static Parsed<Reauthenticates> reauthenticates(String text) {
        return Reauthenticates.parse(text).map(Parsed::ok).orElseGet(() -> Parsed.bad("must be auto, true or false"));
    }

    private static Parsed<NetmaskMeaning> netmask(String text) {
        return NetmaskMeaning.parse(text)
                .map(Parsed::ok)
                .orElseGet(() -> ValueKind.expected("auto, subnet or route", text));
    }

    private Parsed<LoginExemption> exemption(String text) {
        int equals = text.indexOf('=');
        String name = equals < 0 ? "User-Name" : text.substring(0, equals).strip();
        String value = unquoted(
                text.substring(equals + (text.startsWith("==", equals) ? 2 : 1)).strip());
        if (!value.matches("[^*]+|.*\\*")) {
            return ValueKind.expected("a user name or ATTRIBUTE=VALUE, with * only at the end", text);
        }
        return attributes.stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .map(known -> Parsed.ok(new LoginExemption(known, value)))
                .orElseGet(() -> unknownAttribute(name));
    }

    /** Reads a value as FreeRADIUS prints it: in quotes, with a backslash before each quote and backslash. */
    private static String unquoted(String value) {
        return value.matches("\".+\"|'.+'")
                ? value.substring(1, value.length() - 1).replaceAll("\\\\([\\\\\"'])", "$1")
                : value;
    }

    private <T> Parsed<T> unknownAttribute(String name) {
        String suggestion = SpellingSuggester.suggest(name, attributes);
        return Parsed.bad(
                "Nexus knows no attribute %s; %s",
                name, suggestion == null ? "use one like NAS-Identifier" : "did you mean " + suggestion + "?");
    }
}
