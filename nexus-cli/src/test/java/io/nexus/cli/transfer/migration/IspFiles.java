package io.nexus.cli.transfer.migration;

import static java.util.stream.Collectors.joining;

import io.nexus.cli.transfer.migration.InventedIsp.Customer;
import io.nexus.cli.transfer.migration.InventedIsp.Range;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes an {@link InventedIsp} in the formats of other systems. */
final class IspFiles {
    static final String RADIPPOOL =
            "pool_name,framedipaddress,nasipaddress,callingstationid,expiry_time,username,pool_key";
    static final String RADACCT = "radacctid,username,nasipaddress,acctstarttime,acctstoptime,framedipaddress";
    static final String ROUTER_OS = "# 2026-01-05 10:00:00 by RouterOS 7.16\n";
    private static final DateTimeFormatter SQL_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    // The importer reads the real clock, and all files of a run must agree on their times.
    @SuppressWarnings("TimeInStaticInitializer")
    private static final Instant NOW = Instant.now();

    private static final Instant LEASE_END = NOW.plus(Duration.ofDays(1));
    static final String STARTED = SQL_TIME.format(NOW.minus(Duration.ofMinutes(10)));
    static final String EXPIRES = SQL_TIME.format(LEASE_END);

    private final InventedIsp isp;

    IspFiles(InventedIsp isp) {
        this.isp = isp;
    }

    String radippool() {
        return RADIPPOOL + "\n" + poolRows();
    }

    /** Returns pg_dump's output for the pool table, the fixed addresses and the accounting. */
    String databaseDump() {
        return "--\n-- PostgreSQL database dump\n--\n" + copy("radacct", radacct()) + copy("radippool", radippool())
                + copy("radreply", "id,username,attribute,op,value\n" + replyRows("%d,%s,%s,:=,%s\n"))
                + "--\n-- PostgreSQL database dump complete\n--\n";
    }

    private static String copy(String table, String csv) {
        String[] parts = csv.split("\n", 2);
        return "COPY public.%s (%s) FROM stdin;\n%s\\.\n\n".formatted(table, parts[0], parts[1].replace(',', '\t'));
    }

    private String poolRows() {
        return each(isp.ranges, this::poolRows) + poolRows(isp.prefixes);
    }

    private String poolRows(Range range) {
        return each(
                range.addresses(),
                address -> range.pool() + "," + address + ","
                        + isp.sessions.stream()
                                .filter(c -> c.address().equals(address))
                                .map(c -> "%s,%s,%s,%s,%d\n"
                                        .formatted(
                                                Migration.BNG,
                                                c.line().mac(),
                                                EXPIRES,
                                                c.name(),
                                                c.line().port()))
                                .findAny()
                                .orElse(",,2020-01-01 00:00:00,,0\n"));
    }

    String radacct() {
        return RADACCT + ",delegatedipv6prefix\n"
                + each(
                        isp.sessions,
                        c -> "%d,%s,%s,%s,,%s\n"
                                .formatted(
                                        c.line().port(),
                                        c.name(),
                                        Migration.BNG,
                                        STARTED,
                                        c.delegated() ? "," + c.address() : c.address() + ","));
    }

    String users() {
        return each(
                isp.fixed,
                c -> "%s Cleartext-Password := \"made-up\"\n\t%s = %s%s\n\n"
                        .formatted(
                                c.name(),
                                Migration.attributeOf(c.address()),
                                c.address(),
                                c.route().isEmpty() ? "" : ",\n\tFramed-Route = \"" + c.route() + " 0.0.0.0 1\""));
    }

    String radreply() {
        return "-- MySQL dump\n"
                + replyRows("INSERT INTO radreply (id,username,attribute,op,value) VALUES (%d,'%s','%s',':=','%s');\n")
                + "-- Dump completed\n";
    }

    private String replyRows(String row) {
        return each(
                isp.fixed,
                c -> row.formatted(c.line().port(), c.name(), Migration.attributeOf(c.address()), c.address())
                        + (c.route().isEmpty()
                                ? ""
                                : row.formatted(100 + c.line().port(), c.name(), "Framed-Route", c.route())));
    }

    String spreadsheet() {
        return "username,ip,type\n" + each(isp.fixed, c -> c.name() + "," + c.address() + ",static\n");
    }

    String routerOsPools() {
        return ROUTER_OS + "/ip pool\n"
                + each(
                        isp.ranges.stream().map(Range::pool).distinct().toList(),
                        pool -> isp.ranges.stream()
                                .filter(range -> range.pool().equals(pool))
                                .map(range -> range.first() + "-" + range.last())
                                .collect(joining(",", "add name=" + pool + " ranges=", "\n")))
                + "/ipv6 pool\nadd name=%s prefix=%s prefix-length=%d\n"
                        .formatted(isp.prefixes.pool(), isp.delegationBlock(), isp.delegatedLength);
    }

    /** Returns the PPP profile that says that the IPv6 pool delegates its prefixes. */
    String routerOsProfile() {
        return "/ppp profile\nadd name=home dhcpv6-pd-pool=" + isp.prefixes.pool() + "\n";
    }

    /** Returns the pools, with the profile only if no customer's row shows that the prefixes are delegated. */
    String routerOsBounds() {
        boolean hasDelegatedRow =
                Stream.concat(isp.fixed.stream(), isp.sessions.stream()).anyMatch(Customer::delegated);
        return routerOsPools() + (hasDelegatedRow ? "" : routerOsProfile());
    }

    String userManager() {
        return ROUTER_OS + "/user-manager user\n"
                + each(
                        isp.fixed,
                        c -> "add name=%s attributes=%s:%s\n"
                                .formatted(c.name(), Migration.attributeOf(c.address()), c.address()));
    }

    String routerOsExport() {
        return routerOsPools() + routerOsProfile() + "/ppp secret\n"
                + each(
                        isp.fixed,
                        c -> "add name=%s %s=%s routes=\"%s\" service=pppoe\n"
                                .formatted(
                                        c.name(),
                                        c.delegated() ? "remote-ipv6-prefix" : "remote-address",
                                        c.address(),
                                        c.route()));
    }

    String routerOsSessions() {
        return each(
                isp.sessions,
                c -> "%d R name=%s service=pppoe caller-id=%s address=%s uptime=10m encoding=\n"
                        .formatted(isp.sessions.indexOf(c), c.name(), c.line().mac(), c.address()));
    }

    String accelPppSessions() {
        return " username | calling-sid | ip | ip6-dp\n----------+-------------+----+-------\n"
                + each(
                        isp.sessions,
                        c -> " %s | %s | %s | %s \n"
                                .formatted(
                                        c.name(),
                                        c.line().mac(),
                                        c.delegated() ? "" : c.address(),
                                        c.delegated() ? c.address() : ""));
    }

    String keaDhcp4() {
        return "{\"Dhcp4\": {\"subnet4\": [%s]}}\n".formatted(commas(subnets(), subnet -> """
                {"subnet": "%s0/24", "option-data": [{"name": "routers", "data": "%s254"}],
                 "pools": [%s], "reservations": [%s]}
                """.formatted(
                subnet,
                subnet,
                commas(rangesIn(subnet), r -> "{\"pool\": \"%s - %s\"}".formatted(r.first(), r.last())),
                commas(
                        fixedIn(subnet),
                        c -> "{\"hw-address\": \"%s\", \"ip-address\": \"%s\"}".formatted(c.name(), c.address())))));
    }

    String keaDhcp6() {
        return """
                {"Dhcp6": {"subnet6": [{"id": 1, "subnet": "2001:db8:~::/64",
                 "pd-pools": [{"prefix": "%s", "prefix-len": %d, "delegated-len": %d}], "reservations": [%s]}]}}
                """.formatted(
                withoutLength(isp.prefixes.first()),
                isp.delegatedLength - 2,
                isp.delegatedLength,
                commas(
                        fixedIn("2001:"),
                        c -> "{\"hw-address\": \"%s\", \"prefixes\": [\"%s\"]}".formatted(c.name(), c.address())));
    }

    String keaLeases() {
        return "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context\n"
                + each(
                        isp.sessions,
                        c -> "%s,%s,,86400,%d,1,0,0,,0,\n"
                                .formatted(c.address(), c.name(), LEASE_END.getEpochSecond()));
    }

    String dhcpdConf() {
        return each(
                        subnets(),
                        subnet -> "subnet %s0 netmask 255.255.255.0 {\n  option routers %s254;\n%s}\n"
                                .formatted(
                                        subnet,
                                        subnet,
                                        each(rangesIn(subnet), r -> "  range %s %s;\n".formatted(r.first(), r.last()))))
                + dhcpdHosts("10.", "fixed-address");
    }

    String dhcpd6Conf() {
        return "subnet6 2001:db8:~::/64 {\n  prefix6 %s %s /%d;\n}\n"
                        .formatted(
                                withoutLength(isp.prefixes.first()),
                                withoutLength(isp.prefixes.last()),
                                isp.delegatedLength)
                + dhcpdHosts("2001:", "fixed-prefix6");
    }

    private String dhcpdHosts(String subnet, String statement) {
        return each(
                fixedIn(subnet),
                c -> "host h%d { hardware ethernet %s; %s %s; }\n"
                        .formatted(c.line().port(), c.name(), statement, c.address()));
    }

    String dhcpdLeases() {
        return each(
                isp.sessions,
                c -> "lease %s {\n  ends epoch %d;\n  binding state active;\n  hardware ethernet %s;\n}\n"
                        .formatted(c.address(), LEASE_END.getEpochSecond(), c.name()));
    }

    /** Returns the text with which each subnet's addresses begin. */
    private static List<String> subnets() {
        return Stream.concat(InventedIsp.SUBNETS.stream(), Stream.of(InventedIsp.FIXED_SUBNET))
                .map(octet -> "10.~." + octet + ".")
                .toList();
    }

    private List<Range> rangesIn(String subnet) {
        return isp.ranges.stream()
                .filter(range -> range.first().startsWith(subnet))
                .toList();
    }

    private List<Customer> fixedIn(String subnet) {
        return isp.fixed.stream().filter(c -> c.address().startsWith(subnet)).toList();
    }

    private static String withoutLength(String prefix) {
        return prefix.substring(0, prefix.indexOf('/'));
    }

    private static <T> String each(List<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(joining());
    }

    private static <T> String commas(List<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(joining(", "));
    }
}
