package io.nexus.cli.command.credential;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialChange;
import io.nexus.api.v1.CredentialInfo;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.cli.command.option.NonEmptyConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.statemachine.model.Expiry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus key create}. It generates the key itself and sends only the hash to the cluster. */
@Command(
        name = "create",
        description = {
            "Create a key, or grant a role to a certificate or network.",
            "The key is printed once, as the only standard output. The cluster stores only its hash.",
            "With --pool, --space or --isp, the credential reaches only their union."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus key create bng-1 --role bng --bng bng-1 --pool homes --expires 90d",
            "  nexus key create red --role provisioner --isp red --range 100.64.0.0/16",
            "  nexus key create portal --role reader --certificate",
            "  nexus key create old-bngs --role bng --network 192.0.2.0/28"
        })
final class KeyCreateCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "NAME", description = "Name of the credential. It appears in the audit log.")
    String name = "";

    @Option(
            names = "--role",
            required = true,
            paramLabel = "ROLE",
            description = "One of monitor, reader, bng, listing, provisioner and admin.")
    String role = "";

    @Option(names = "--pool", paramLabel = "POOL[,POOL]", description = "Limit it to these pools or pool groups.")
    List<String> pools = new ArrayList<>();

    @Option(names = "--space", paramLabel = "SPACE[,SPACE]", description = "Limit it to these address spaces.")
    List<String> spaces = new ArrayList<>();

    @Option(names = "--isp", paramLabel = "ISP[,ISP]", description = "Limit it to the pools of these ISPs.")
    List<String> isps = new ArrayList<>();

    @Option(
            names = "--bng",
            paramLabel = "BNG",
            converter = NonEmptyConverter.class,
            description = "Let a credential with the role bng change leases only under this gateway id.")
    String gateway = "";

    @Option(
            names = "--range",
            paramLabel = "[SPACE=]CIDR",
            description = "Let a limited provisioner create and grow its pools in these addresses.")
    List<String> ranges = new ArrayList<>();

    @Option(
            names = "--allow-attribute",
            paramLabel = "NAME[,NAME]",
            description = "Let a limited provisioner set these RADIUS attributes on its ISPs.")
    List<String> attributes = new ArrayList<>();

    @Option(names = "--allow-single-replica", description = "Let a limited provisioner create single-replica pools.")
    boolean allowSingleReplica;

    @Option(
            names = "--expires",
            paramLabel = "WHEN",
            converter = ExpiryConverter.class,
            description = "A duration (90d), a date (00:00 UTC) or a time with its zone. Default: never.")
    Expiry expiry = Expiry.NEVER;

    @Option(
            names = "--rate-limit",
            paramLabel = "N",
            description = "Requests per second on each node. Default: the node's security.rate_limit.")
    int rateLimit;

    @Option(names = "--signing", description = "The key may also sign requests (HMAC), as the Go BNG does in PSK mode.")
    boolean signing;

    @Option(names = "--certificate", description = "Identify the client by its certificate, without a key.")
    boolean certificate;

    @Option(
            names = "--common-name",
            paramLabel = "CN",
            converter = NonEmptyConverter.class,
            description = "Common name of the certificate. Default: NAME.")
    @Nullable
    String commonName;

    @Option(
            names = "--network",
            paramLabel = "CIDR[,CIDR]",
            description = "Identify the client by its source address, without a key.")
    List<String> networks = new ArrayList<>();

    @Override
    public Integer call() {
        if (Stream.of(signing, certificate, !networks.isEmpty())
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new CommandException(ExitCode.USAGE, "Choose only one of --signing, --certificate and --network.");
        }
        if (commonName != null && !certificate) {
            throw new CommandException(ExitCode.USAGE, "--common-name needs --certificate.");
        }
        boolean hasGrants = !ranges.isEmpty() || !attributes.isEmpty() || allowSingleReplica;
        // A node of an earlier release ignores the grants, and would create a credential without limits.
        if (hasGrants && pools.isEmpty() && spaces.isEmpty() && isps.isEmpty()) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--range, --allow-attribute and --allow-single-replica need --pool, --space or --isp.");
        }
        String key = certificate || !networks.isEmpty() ? null : ApiKeys.generate();
        CredentialChange change = create(request(key), key != null);
        if (!change.getCredential().getGatewayId().equals(gateway)) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "The node runs an earlier release and ignored --bng. Run `nexus key revoke " + name
                            + "`, and create the credential again after the upgrade.");
        }
        print(change, key);
        CredentialInfo created = change.getCredential();
        if (hasGrants
                && created.getRangesCount() + created.getAllowedAttributesCount() == 0
                && !created.getAllowSingleReplica()) {
            CredentialOutput.warn(
                    server,
                    "The node runs an earlier release and ignored --range, --allow-attribute and --allow-single-replica."
                            + " Revoke the credential, and create it again after the upgrade.");
        }
        CredentialOutput.warnIfUnconfirmed(server, change);
        CredentialWarnings.of(change.getCredential(), server)
                .forEach(warning -> CredentialOutput.warn(server, warning));
        return ExitCode.OK.code();
    }

    private CreateCredentialRequest request(@Nullable String key) {
        CreateCredentialRequest.Builder request = CreateCredentialRequest.newBuilder()
                .setName(name)
                .setRole(role.toLowerCase(Locale.ROOT))
                .addAllPools(entries(pools))
                .addAllSpaces(entries(spaces))
                .addAllIsps(entries(isps))
                .addAllRanges(entries(ranges))
                .addAllAllowedAttributes(entries(attributes))
                .setAllowSingleReplica(allowSingleReplica)
                .setGatewayId(gateway)
                .setRateLimit(rateLimit);
        if (key != null) {
            request.setKind(signing ? "signing_key" : "api_key").setKeyHash(ApiKeys.hash(key));
        } else if (certificate) {
            request.setKind("certificate").setCommonName(commonName == null ? name : commonName);
        } else {
            request.setKind("network").addAllNetworks(entries(networks));
        }
        return (expiry.isRelative() ? request.setExpiresInMs(expiry.millis()) : request.setExpiresAtMs(expiry.millis()))
                .build();
    }

    /**
     * Splits at commas and keeps empty entries, which the cluster rejects. Picocli would drop them, and {@code --pool
     * "$A,$B"} with unset variables would then create a credential without limits.
     */
    private static List<String> entries(List<String> values) {
        return values.stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .distinct()
                .toList();
    }

    private CredentialChange create(CreateCredentialRequest request, boolean hasKey) {
        try {
            return server.call(client -> client.ask(CredentialServiceGrpc.getCreateCredentialMethod(), request));
        } catch (NexusClientException e) {
            if (ExitCode.of(e) != ExitCode.UNKNOWN) {
                throw e;
            }
            throw new CommandException(
                    ExitCode.UNKNOWN,
                    "The outcome is unknown: " + e.getMessage() + System.lineSeparator()
                            + (hasKey
                                    ? "If `nexus key list` shows the credential, revoke it, because its key is lost. Then run the command again."
                                    : "Run the command again."));
        }
    }

    private void print(CredentialChange change, @Nullable String key) {
        CredentialInfo created = change.getCredential();
        String sentence = "Credential " + name + (change.getChanged() ? " was created" : " already exists")
                + " with the role " + created.getRole()
                + (created.getExpiresAtMs() == 0
                        ? "."
                        : " until " + CredentialOutput.time(created.getExpiresAtMs()) + ".");
        if (server.json()) {
            Map<String, Object> json = new LinkedHashMap<>();
            if (key != null) {
                json.put("key", key);
            }
            ProtoJson.of(change).properties().forEach(field -> json.put(field.getKey(), field.getValue()));
            server.print(JsonOutput.write(json));
        } else if (key != null) {
            server.print(key);
            CredentialOutput.hint(server, sentence + " Store the key now: it cannot be shown again.");
        } else {
            CredentialOutput.hint(server, sentence);
        }
        if (key != null && server.out().checkError()) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Cannot write the key to standard output. Run `nexus key revoke " + name
                            + "` and create it again.");
        }
    }
}
