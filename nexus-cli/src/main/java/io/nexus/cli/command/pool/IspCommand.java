package io.nexus.cli.command.pool;

import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.DeleteIspRequest;
import io.nexus.api.v1.GetIspRequest;
import io.nexus.api.v1.GetIspResponse;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.ListIspsResponse;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.PutIspResponse;
import io.nexus.cli.command.option.ForceOption;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the subcommands of {@code nexus isp}. */
@Command(
        name = "isp",
        description = "Manage ISPs: realms, pools, DNS and RADIUS attributes.",
        subcommands = {IspCommand.ListAll.class, IspCommand.Show.class, IspCommand.Set.class, IspCommand.Delete.class},
        footerHeading = "%nExamples:%n",
        footer = {"  nexus isp set acme --realm acme.example --pool homes"})
public final class IspCommand {
    enum SecondLine {
        allow,
        reject,
        takeover
    }

    enum PartialLogin {
        reject,
        admit
    }

    /** A write without a policy keeps the stored one, so {@code --replace} has to name the defaults. */
    private static final Isp DEFAULTS = Isp.newBuilder()
            .setSecondLine(SecondLine.allow.name())
            .setPartialLogin(PartialLogin.reject.name())
            .build();

    @Command(
            name = "list",
            description = "List all ISPs.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus isp list"})
    static final class ListAll implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            ListIspsRequest request = ListIspsRequest.newBuilder()
                    .setConsistency(freshness.consistency())
                    .build();
            ListIspsResponse response = server.call(client -> client.catalogue().listIsps(request));
            if (server.json()) {
                server.show(response);
            } else if (response.getIspsCount() == 0) {
                server.print("There are no ISPs. Create one with `nexus isp set ISP --realm REALM --pool POOL`.");
            } else {
                Table table =
                        new Table("ISP", "NAME", "REALM", "POOLS", "DNS", "REVISION", "SECOND LINE", "PARTIAL LOGIN");
                for (Isp isp : response.getIspsList()) {
                    table.row(
                            isp.getId(),
                            isp.getName(),
                            isp.getRealm(),
                            String.join(", ", isp.getPoolsList()),
                            String.join(", ", isp.getDnsList()),
                            isp.getRevision(),
                            isp.getSecondLine(),
                            isp.getPartialLogin());
                }
                server.show(table);
            }
            return 0;
        }
    }

    @Command(
            name = "show",
            description = "Show an ISP.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus isp show acme"})
    static final class Show implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "ISP", description = "ISP id.")
        String id = "";

        @Mixin
        FreshnessOptions freshness = new FreshnessOptions();

        @Override
        public Integer call() {
            GetIspRequest request = GetIspRequest.newBuilder()
                    .setId(id)
                    .setConsistency(freshness.consistency())
                    .build();
            GetIspResponse response = server.call(client -> client.catalogue().getIsp(request));
            if (server.json()) {
                server.show(response);
            } else {
                AsOf asOf = response.getAsOf();
                String age =
                        asOf.getStalenessMs() < 0 ? "of unknown age" : "at most " + asOf.getStalenessMs() + " ms old";
                server.show(table(response.getIsp())
                        .row("as of", "position " + asOf.getIncarnation() + "." + asOf.getSeq() + ", " + age));
            }
            return 0;
        }
    }

    @Command(
            name = "set",
            description = {
                "Create an ISP or change its settings.",
                "Omitted settings keep their values. A list option replaces the whole list, and '' empties it."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  nexus isp set acme --realm acme.example --pool homes,homes6",
                "  nexus isp set acme --radius Session-Timeout=86400"
            })
    static final class Set implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Mixin
        ForceOption force = new ForceOption();

        @Parameters(paramLabel = "ISP", description = "ISP id.")
        String id = "";

        @Option(names = "--name", paramLabel = "TEXT", description = "Display name.")
        @Nullable
        String name;

        @Option(names = "--realm", paramLabel = "REALM", description = "The part of its user names after the @.")
        @Nullable
        String realm;

        @Option(
                names = "--pool",
                split = ",",
                paramLabel = "POOL",
                description = "Pools and pool groups in order of preference.")
        @Nullable
        List<String> pools;

        @Option(names = "--dns", split = ",", paramLabel = "ADDRESS", description = "DNS servers.")
        @Nullable
        List<String> dns;

        @Option(
                names = "--radius",
                paramLabel = "NAME=VALUE",
                description = "RADIUS attribute to add to replies. Repeatable.")
        @Nullable
        Map<String, String> radius;

        @Option(
                names = "--second-line",
                paramLabel = "POLICY",
                description = "Policy for a second line with the same user name: allow (default) allocates another"
                        + " address; reject refuses the login; takeover is like allow, but the newer login also"
                        + " takes over a static address.")
        @Nullable
        SecondLine secondLine;

        @Option(
                names = "--partial-login",
                paramLabel = "POLICY",
                description =
                        "Policy for a login that gets only some of its address families: reject (default) or admit.")
        @Nullable
        PartialLogin partialLogin;

        @Option(names = "--replace", description = "Reset the omitted settings to their defaults.")
        boolean replace;

        @Option(
                names = "--if-revision",
                paramLabel = "N",
                description = "Write only if the ISP has this revision; 0 means that it must not exist.")
        @Nullable
        Integer ifRevision;

        @Override
        public Integer call() {
            Isp before = replace ? DEFAULTS : current();
            Isp.Builder isp = before.toBuilder().setId(id);
            if (name != null) {
                isp.setName(name);
            }
            if (realm != null) {
                isp.setRealm(realm);
            }
            if (pools != null) {
                isp.clearPools().addAllPools(nonBlank(pools));
            }
            if (dns != null) {
                isp.clearDns().addAllDns(nonBlank(dns));
            }
            if (radius != null) {
                isp.clearRadiusAttributes().putAllRadiusAttributes(new LinkedHashMap<>(radius));
            }
            if (secondLine != null) {
                isp.setSecondLine(secondLine.name());
            }
            if (partialLogin != null) {
                isp.setPartialLogin(partialLogin.name());
            }
            PutIspRequest.Builder request =
                    PutIspRequest.newBuilder().setIsp(isp).setForce(force.isSet);
            if (ifRevision != null) {
                request.setIfRevision(ifRevision);
            } else if (!replace) {
                request.setIfRevision(before.getRevision()); // Do not overwrite a concurrent change.
            }
            List<String> warnings =
                    pools == null && !replace ? List.of() : PoolRemovalWarnings.ofIsp(server, id, isp.getPoolsList());
            PutIspResponse response =
                    server.call(client -> client.catalogue().putIsp(requestId.applyTo(request.build())));
            boolean needsPolicies =
                    (secondLine != null && secondLine != SecondLine.allow) || partialLogin == PartialLogin.admit;
            if (needsPolicies && response.getIsp().getSecondLine().isEmpty()) {
                throw new CommandException(
                        ExitCode.REFUSED,
                        "The node runs an older version and wrote ISP " + id
                                + " without its login policy. Finish the upgrade first.");
            }
            if (server.json()) {
                server.show(response);
            } else {
                server.show(table(response.getIsp()).row("token", response.getToken()));
            }
            response.getWarningsList().forEach(server::warn);
            warnings.forEach(server::warn);
            return 0;
        }

        private Isp current() {
            ListIspsResponse all = server.call(client -> client.catalogue().listIsps());
            return all.getIspsList().stream()
                    .filter(isp -> isp.getId().equals(id))
                    .findFirst()
                    .orElse(Isp.getDefaultInstance());
        }
    }

    @Command(
            name = "delete",
            description = {"Delete an ISP.", "Its pools are kept."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus isp delete acme"})
    static final class Delete implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Mixin
        RequestIdOption requestId = new RequestIdOption();

        @Mixin
        ForceOption force = new ForceOption();

        @Parameters(paramLabel = "ISP", description = "ISP id.")
        String id = "";

        @Option(names = "--if-revision", paramLabel = "N", description = "Delete only if the ISP has this revision.")
        @Nullable
        Integer ifRevision;

        @Override
        public Integer call() {
            DeleteIspRequest.Builder request =
                    DeleteIspRequest.newBuilder().setId(id).setForce(force.isSet);
            if (ifRevision != null) {
                request.setIfRevision(ifRevision);
            }
            List<String> warnings = PoolRemovalWarnings.ofIsp(server, id, List.of());
            var response = server.call(client -> client.catalogue().deleteIsp(requestId.applyTo(request.build())));
            if (server.json()) {
                server.show(response);
            } else {
                server.print("deleted " + id + ", token " + response.getToken());
            }
            warnings.forEach(server::warn);
            return 0;
        }
    }

    private static List<String> nonBlank(List<String> values) {
        return values.stream().filter(value -> !value.isBlank()).toList();
    }

    private static Table table(Isp isp) {
        Table table = new Table("ISP", isp.getId())
                .row("name", isp.getName().isEmpty() ? "-" : isp.getName())
                .row("realm", isp.getRealm().isEmpty() ? "-" : isp.getRealm())
                .row("pools", isp.getPoolsCount() == 0 ? "-" : String.join(", ", isp.getPoolsList()))
                .row("dns", isp.getDnsCount() == 0 ? "-" : String.join(", ", isp.getDnsList()))
                .row("second line", isp.getSecondLine())
                .row("partial login", isp.getPartialLogin())
                .row("revision", isp.getRevision());
        isp.getRadiusAttributesMap().forEach((name, value) -> table.row("radius " + name, value));
        return table;
    }
}
