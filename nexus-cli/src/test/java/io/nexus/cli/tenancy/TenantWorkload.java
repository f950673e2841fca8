package io.nexus.cli.tenancy;

import static io.nexus.cli.tenancy.SecuredNode.OPERATOR;
import static io.nexus.cli.tenancy.Tenants.SHARED_RADIUS;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** The calls of tenant B, and the operator's calls for B's resources. */
final class TenantWorkload {
    private static final String PROVISIONER = "blue#-provisioner";
    private static final String BNG = "blue#-bng";

    private final Tenants tenants;
    private final Random random;
    private final List<Deque<Step>> scripts = new ArrayList<>();

    /** A call, and whether it succeeds when B is alone. */
    record Step(Call call, boolean succeeds) {}

    private TenantWorkload(Tenants tenants, Random random) {
        this.tenants = tenants;
        this.random = random;
    }

    /** Returns a random interleaving of the scripts below, followed by reads of everything that B has. */
    static List<Step> generate(Tenants tenants, Random random) {
        TenantWorkload workload = new TenantWorkload(tenants, random);
        workload.radiusSession("ann@blue#.example", "", 1, BNG);
        workload.radiusSession("zoe@blue#.example", "", 2, SHARED_RADIUS);
        workload.radiusSession("kim#", random.nextBoolean() ? "blue#" : "blue#-lan", 3, SHARED_RADIUS);
        workload.dhcpLease();
        workload.provisionedSubscriber();
        workload.catalogueChanges();
        List<Step> steps = workload.interleaveScripts();
        workload.finalReads();
        steps.addAll(workload.interleaveScripts());
        return steps;
    }

    /** A user without a realm logs in to the given pool, which need not belong to an ISP. */
    private void radiusSession(String user, String pool, int line, String server) {
        String login = "POST /api/v1/radius/access?source=192.0.2.1"
                + (pool.isEmpty() ? "" : "&second_line=reject&pool_id=" + pool);
        String report = "POST /api/v1/radius/accounting?source=192.0.2.1";
        String packet = "{'User-Name':'" + user + "','NAS-Identifier':'bng#','NAS-IP-Address':'192.0.2.1',"
                + "'Calling-Station-Id':'02:00:00:00:00:0%d','Acct-Session-Id':'%s','Acct-Status-Type':'%s'}";
        // The operator's lookup covers all tenants, and only a realm assigns a user name to one of them.
        String lookup = "GET /api/v1/allocations/" + user + (pool.isEmpty() ? "" : "?pool_id=" + pool);
        beginScript();
        fails(OPERATOR, lookup, "");
        add(server, login, packet.formatted(line, "s" + line, ""));
        add(server, report, packet.formatted(line, "s" + line, "Start"));
        add(OPERATOR, lookup, "");
        fails(server, login, packet.formatted(9, "second-line", ""));
        add(server, report, packet.formatted(line, "s" + line, "Interim-Update"));
        if (server.equals(SHARED_RADIUS)) {
            add(OPERATOR, "GET /api/v1/subscribers/" + user + "/session", "");
        }
        add(BNG, "GET /lookup?subscriber_id=" + user, "");
        add(server, report, packet.formatted(line, "s" + line, "Stop"));
        fails(BNG, "GET /api/v1/allocations/" + user, "");
        add(server, login, packet.formatted(line, "redial" + line, ""));
    }

    private void dhcpLease() {
        String client = "{'subscriber_id':'02:00:00:00:00:04','pool_id':'blue#','gateway_id':'bng#','request_id':'%s'}";
        beginScript();
        add(BNG, "nexus.v1.AllocationService/Offer", client.formatted("r#-1"));
        add(BNG, "POST /confirm", client.formatted("r#-2"));
        add(BNG, "GET /api/v1/allocations/02:00:00:00:00:04", "");
        add(BNG, "nexus.v1.AllocationService/Renew", client.formatted("r#-3"));
        add(BNG, random.nextBoolean() ? "POST /decline" : "POST /release", client.formatted("r#-4"));
        add(BNG, "POST /allocate", client.formatted("r#-5"));
        add(BNG, "nexus.v1.AllocationService/Offer", client.formatted("r#-1")); // a late retry
    }

    private void provisionedSubscriber() {
        String user = "joe@blue#.example";
        beginScript();
        add(OPERATOR, "GET /lookup?subscriber_id=" + user, "");
        add(PROVISIONER, "PUT /api/v1/subscribers/" + user, "{'isp_id':'blue#','mac':'02:00:00:00:00:05'}");
        add(OPERATOR, "PUT /api/v1/devices/ont#", "{'subscriber_id':'" + user + "'}");
        add(PROVISIONER, "POST /api/v1/pools/blue#/reservations", "{'ip':'10.#.0.40','subscriber_id':'" + user + "'}");
        add(
                OPERATOR,
                "POST /api/v1/allocations",
                "{'subscriber_id':'" + user + "','pool_id':'blue#','gateway_id':'bng#','request_id':'r#-6'}");
        add(OPERATOR, "nexus.v1.AllocationService/RenewAll", "{'subscriber_id':'" + user + "','request_id':'r#-7'}");
        add(OPERATOR, "GET /api/v1/explain?subscriber_id=" + user, "");
        add(OPERATOR, "GET /api/v1/subscribers/" + user, "");
        add(OPERATOR, "nexus.v1.AllocationService/ReleaseAll", "{'subscriber_id':'" + user + "'}");
    }

    private void catalogueChanges() {
        beginScript();
        add(BNG, "POST /allocate", "{'subscriber_id':'vpn#','pool_id':'blue#-vpn','gateway_id':'bng#'}");
        add(PROVISIONER, "PATCH /api/v1/pools/blue#-vpn", "{'cidr':'10.#.2.0/24','request_id':'r#-8'}");
        add(OPERATOR, "PATCH /api/v1/pools/blue#", "{'cidr':'10.#.0.0/24'}");
        add(OPERATOR, "POST /api/v1/pools", "{'id':'operator#','cidr':'10.#.1.0/24'}");
        add(PROVISIONER, "POST /api/v1/pools", "{'id':'vpn#-new','cidr':'10.#.3.0/24','space':'blue#-vrf'}");
        add(PROVISIONER, "POST /api/v1/groups", "{'id':'blue#-group','pools':['vpn#-new','blue#-vpn']}");
        add(BNG, "POST /allocate", "{'subscriber_id':'vpn#','pool_id':'blue#-group','request_id':'r#-9'}");
        add(
                PROVISIONER,
                "PUT /api/v1/isps/blue#",
                "{'name':'Blue','realm':'blue#.example','pools':['blue#','blue#-v6'],'dns':['192.0.2.53']}");
        add(BNG, "POST /api/v1/gateways/bng#/release", "{'pool_id':'blue#-vpn'}");
        add(PROVISIONER, "DELETE /api/v1/groups/blue#-group", "");
        add(PROVISIONER, "DELETE /api/v1/pools/vpn#-new", "");
    }

    private void finalReads() {
        beginScript();
        for (String path :
                List.of("pools", "groups", "isps", "allocations", "subscribers", "whoami", "keys?prefix=/")) {
            add(PROVISIONER, "GET /api/v1/" + path, "");
        }
        for (String reader : List.of(PROVISIONER, OPERATOR)) {
            for (String path : List.of(
                    "pools?space=blue#-vrf",
                    "pools/blue#",
                    "pools/blue#/allocations",
                    "pools/blue#/reservations",
                    "pools/blue#/map",
                    "pools/blue#-v6/allocations",
                    "isps/blue#",
                    "explain?ip=10.#.0.2",
                    "explain?subscriber_id=ann@blue#.example",
                    "history/10.#.0.3?from=2020-01-01T00:00:00Z",
                    "history/10.#.0.40?from=2020-01-01T00:00:00Z")) {
                add(reader, "GET /api/v1/" + path, "");
            }
        }
        add(OPERATOR, "GET /api/v1/devices/ont#", "");
        add(BNG, "nexus.v1.AllocationService/LookupByIP", "{'ip':'10.#.0.2'}");
        add(BNG, "POST /api/v1/gateways/bng#/release", "{}");
    }

    private void beginScript() {
        scripts.add(new ArrayDeque<>());
    }

    private void add(String credential, String target, String body) {
        scripts.get(scripts.size() - 1).add(new Step(tenants.call(credential, target, body), true));
    }

    private void fails(String credential, String target, String body) {
        scripts.get(scripts.size() - 1).add(new Step(tenants.call(credential, target, body), false));
    }

    private List<Step> interleaveScripts() {
        List<Step> steps = new ArrayList<>();
        while (!scripts.isEmpty()) {
            steps.add(scripts.get(random.nextInt(scripts.size())).remove());
            scripts.removeIf(Deque::isEmpty);
        }
        return steps;
    }
}
