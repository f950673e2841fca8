package io.nexus.cli.compat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The writes that fill the fixtures, and the requests whose answers are recorded. See {@link Caller} for the syntax. */
final class Workload {
    /** Ten years: the longest lease, offer, hold, quarantine and history retention that a pool accepts. */
    static final long LIFETIME_SECONDS = 315_360_000;

    private static final String TERMS = "--hold %1$d --decline %1$d --offer %1$d --history %1$d";

    private static final String FIRST_WRITES = """
            nexus pool create gone --cidr 100.63.0.0/29 TERMS
            POST /allocate {"subscriber_id":"once","pool_id":"gone"}
            POST /release {"subscriber_id":"once","pool_id":"gone"}
            DELETE /api/v1/pools/gone
            nexus pool create homes --cidr 100.64.0.0/28 --gateway 100.64.0.1 --dns 192.0.2.53 --threshold 25 TERMS
            nexus pool create spare --cidr 100.65.0.0/28 --policy lowest --exclude 100.65.0.2 --meta site=north TERMS
            nexus pool create offices --cidr 100.66.0.0/28 --hold-policy strict --quarantine LIFETIME TERMS
            nexus pool create prefixes --cidr 2001:db8::/48 --prefix-length 56 TERMS
            nexus pool create edge --cidr 100.67.0.0/28 --replicas 1 TERMS
            nexus group create all homes spare
            nexus isp set acme --name Acme --realm acme.example --pool all --radius Filter-Id=basic
            POST /allocate {"subscriber_id":"ann","pool_id":"homes","mac":"02:00:00:00:00:01","circuit_id":"c1"}
            POST /allocate {"subscriber_id":"bob","pool_id":"homes","ttl_seconds":LIFETIME}
            POST /allocate {"subscriber_id":"cy","pool_id":"homes","gateway_id":"bng-1"}
            POST /allocate {"subscriber_id":"ann","pool_id":"prefixes","duid":"00030001020000000001","iaid":7}
            POST /allocate {"subscriber_id":"dee","pool_id":"offices"}
            POST /allocate {"subscriber_id":"eve","pool_id":"edge"}
            POST /api/v1/pools/spare/reservations {"ip":"100.65.0.3","subscriber_id":"vip"}
            POST /api/v1/pools/spare/reservations {"ip":"100.65.0.4","mac":"02:00:00:00:00:09"}
            nexus subscriber set ann --name Ann --isp acme --plan gold --meta floor=2
            PUT /api/v1/subscribers/bob {"name":"Bob"}
            nexus device set ont-1 --serial S1 --subscriber ann
            nexus pool create ppp --cidr 100.68.0.0/28 --all-addresses --ttl LIFETIME TERMS
            nexus pool create low --range 100.69.0.10-100.69.0.20 --cidr 100.69.0.0/24 --gateway 100.69.0.1 TERMS
            nexus pool create wan --range 2001:db8:1:1::-2001:db8:1:9:: --prefix-length 64 --ttl LIFETIME \
            --radius-attribute Delegated-IPv6-Prefix TERMS
            nexus isp set dial --realm dial.example --pool ppp,wan
            nexus isp set solo --realm solo.example --pool ppp --second-line reject --partial-login admit
            POST /allocate {"subscriber_id":"kim","pool_id":"low","request_id":"first-kim"}
            nexus key create signer --role bng --signing --isp dial --rate-limit 100
            nexus key create office --role monitor --network 192.0.2.0/24 --expires 2099-01-01
            """;

    private static final String LATER_WRITES = """
            POST /release {"subscriber_id":"bob","pool_id":"homes"}
            POST /api/v1/gateways/bng-1/release
            POST /allocate {"subscriber_id":"fay","pool_id":"all","ttl_seconds":LIFETIME,"gateway_id":"bng-2"}
            POST /renew {"subscriber_id":"fay","pool_id":"homes","ttl_seconds":LIFETIME}
            POST /offer {"subscriber_id":"gus","pool_id":"homes"}
            POST /offer {"subscriber_id":"hal","pool_id":"prefixes"}
            POST /confirm {"subscriber_id":"hal","pool_id":"prefixes","ttl_seconds":LIFETIME}
            POST /release {"subscriber_id":"dee","pool_id":"offices"}
            POST /allocate {"subscriber_id":"ida","pool_id":"offices"}
            POST /decline {"subscriber_id":"ida","pool_id":"offices"}
            POST /allocate {"subscriber_id":"vip","pool_id":"spare"}
            DELETE /api/v1/pools/spare/reservations/100.65.0.4
            POST /release {"subscriber_id":"eve","pool_id":"edge"}
            POST /allocate {"subscriber_id":"jon","pool_id":"edge"}
            nexus pool update offices --cidr 100.66.0.0/27
            nexus pool create late --cidr 100.64.0.0/28 --space lab TERMS
            POST /allocate {"subscriber_id":"ann","pool_id":"late"}
            nexus session set ann --bng bng-2 --ip 100.64.0.2 --input-octets 1000
            DELETE /api/v1/subscribers/bob
            POST /allocate {"subscriber_id":"lee","pool_id":"low","ip":"100.69.0.20"}
            nexus isp set solo --name Solo
            nexus key expire signer --at 2098-01-01
            nexus key revoke office
            """;

    private static final String LISTINGS = """
            GET /api/v1/pools
            GET /api/v1/groups
            GET /api/v1/isps
            GET /api/v1/allocations
            GET /api/v1/allocations?format=csv
            GET /api/v1/allocations?gateway_id=bng-2
            GET /api/v1/pools/spare/reservations
            GET /api/v1/subscribers
            GET /api/v1/subscribers/bob
            GET /api/v1/sessions
            GET /api/v1/devices
            GET /api/v1/keys?prefix=/nexus/allocations/by-pool
            GET /api/v1/keys?key=/nexus/pools/homes/bitmap
            nexus pool list -o json
            nexus key list -o json
            nexus lookup ann -o json
            nexus allocations -o csv
            nexus export
            nexus export --pools-only -f csv
            """;

    /** The last requests: they show that the allocator continues where the release would. */
    private static final String NEXT_WRITES = """
            POST /allocate {"subscriber_id":"new","pool_id":"homes"}
            POST /allocate {"subscriber_id":"new","pool_id":"offices"}
            POST /allocate {"subscriber_id":"new","pool_id":"prefixes"}
            POST /allocate {"subscriber_id":"new","pool_id":"edge"}
            POST /allocate {"subscriber_id":"bob","pool_id":"all"}
            POST /allocate {"subscriber_id":"late","pool_id":"homes","ip":"100.64.0.2"}
            POST /allocate {"subscriber_id":"new","pool_id":"low"}
            """;

    private static final Line MAX = new Line("max@dial.example", 1);
    private static final Line MAX_SECOND = new Line("max@dial.example", 2);
    private static final Line NED = new Line("ned@solo.example", 3);
    private static final Line OLA = new Line("ola@dial.example", 4);

    /** An access line that sends RADIUS packets. */
    private record Line(String user, int number) {
        String login(String session) {
            return "POST /api/v1/radius/access {" + attributes(session) + "}";
        }

        String report(String type, String session) {
            return "POST /api/v1/radius/accounting {\"Acct-Status-Type\":\"" + type + "\"," + attributes(session) + "}";
        }

        private String attributes(String session) {
            return """
                    "User-Name":"%1$s","Acct-Session-Id":"%2$s","NAS-Identifier":"bng-3","NAS-IP-Address":"192.0.2.3",\
                    "Calling-Station-Id":"02:00:00:00:01:0%3$d","NAS-Port":%3$d,"NAS-Port-Id":"1/1/%3$d",\
                    "ADSL-Agent-Circuit-Id":"olt-1/%3$d","ADSL-Agent-Remote-Id":"home-%3$d\"""".formatted(user, session, number);
        }
    }

    private Workload() {}

    static void writeFirstPart(Caller caller) throws IOException, InterruptedException {
        write(caller, FIRST_WRITES);
        for (Line line : List.of(MAX, MAX_SECOND, OLA)) {
            caller.require(line.login("A" + line.number));
            caller.require(line.report("Start", "A" + line.number));
        }
    }

    static void writeSecondPart(Caller caller) throws IOException, InterruptedException {
        caller.require(MAX.report("Interim-Update", "A1"));
        caller.require(NED.login("A3"));
        caller.require(NED.report("Start", "A3"));
        caller.require(OLA.report("Stop", "A4"));
        // The record of a stopped session would disappear some minutes after the fixture was generated.
        caller.require("nexus session delete " + OLA.user);
        write(caller, LATER_WRITES);
    }

    static List<String> questions() {
        List<String> questions = new ArrayList<>(LISTINGS.lines().toList());
        String subscribers = "once ann bob cy dee eve fay gus hal ida jon vip kim lee"
                + " max@dial.example ned@solo.example ola@dial.example";
        for (String subscriber : subscribers.split(" ", -1)) {
            questions.add("GET /lookup?subscriber_id=" + subscriber);
            questions.add("GET /api/v1/explain?subscriber_id=" + subscriber);
        }
        String addresses = "100.63.0.2 100.64.0.2 100.64.0.3 100.64.0.4 100.64.0.5 100.64.0.6 100.64.0.7 100.65.0.3"
                + " 100.65.0.4 100.66.0.2 100.66.0.3 100.67.0.2 100.67.0.3 2001:db8::1 2001:db8:0:100::1"
                + " 100.68.0.0 100.68.0.1 100.68.0.2 100.68.0.3 100.69.0.10 100.69.0.20 2001:db8:1:1::1";
        for (String ip : addresses.split(" ", -1)) {
            questions.add("GET /api/v1/allocations/by-ip/" + ip);
            questions.add("GET /api/v1/explain?ip=" + ip);
            questions.add("GET /api/v1/history/" + ip + "?from=2020-01-01T00:00:00Z&to=2100-01-01T00:00:00Z");
        }
        questions.addAll(NEXT_WRITES.lines().toList());
        // A redial keeps its address, a policy rejects a second line, and a Stop frees the addresses for another line.
        questions.add(MAX_SECOND.login("B2"));
        questions.add(new Line(NED.user, 5).login("B5"));
        questions.add(MAX.report("Stop", "A1"));
        questions.add(new Line(MAX.user, 6).login("B6"));
        return questions;
    }

    private static void write(Caller caller, String requests) throws IOException, InterruptedException {
        String expanded = requests.replace("TERMS", TERMS.formatted(LIFETIME_SECONDS))
                .replace("LIFETIME", Long.toString(LIFETIME_SECONDS));
        for (String request : expanded.lines().toList()) {
            caller.require(request);
        }
    }
}
