package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
            nexus key create tenant --role provisioner --space lab --range lab=100.80.0.0/16 \
            --allow-attribute Filter-Id --allow-single-replica
            nexus pool create shared --cidr 100.70.0.0/26 --all-addresses --block-length 28 --ttl LIFETIME TERMS
            nexus pool create shared6 --cidr 2001:db8:2::/48 --prefix-length 56 --block-length 52 TERMS
            nexus pool create paused --cidr 100.71.0.0/26 --all-addresses --block-length 28 TERMS
            nexus block bind 100.70.0.32/28 --pool shared --bng bng-4
            nexus block bind 100.70.0.0/28 --pool shared --bng bng-4
            POST /allocate {"subscriber_id":"pam","pool_id":"shared6","gateway_id":"bng-4"}
            nexus isp set block --realm block.example --pool shared
            nexus pool create quiet --cidr 100.72.0.0/28 --all-addresses --ttl 1800 TERMS
            nexus isp set quiet --realm quiet.example --pool quiet
            nexus pool create fixed --cidr 100.73.0.0/28 --all-addresses --on-request 100.73.0.0/30 --ttl LIFETIME TERMS
            POST /api/v1/pools/fixed/reservations {"ip":"100.73.0.14","subscriber_id":"zed","static_origin":"file"}
            nexus isp set fixed --realm fixed.example --pool fixed --second-line takeover
            nexus pool create cutover --cidr 100.74.0.0/28 --all-addresses TERMS
            nexus pool share cutover --old 100.74.0.0-100.74.0.7
            nexus pool create relearnt --cidr 100.75.0.0/28 --all-addresses --ttl LIFETIME TERMS
            nexus isp set relearnt --realm relearnt.example --pool relearnt
            nexus pool create listed --cidr 100.77.0.0/28 --all-addresses --policy lowest --ttl LIFETIME TERMS
            nexus isp set listed --realm listed.example --pool listed
            nexus key create north --role bng --bng north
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
            POST /allocate {"subscriber_id":"pam","pool_id":"shared","gateway_id":"bng-6"}
            nexus block release 100.70.0.32/28 --pool shared
            nexus pool learn relearnt
            """;

    private static final String LISTINGS = """
            GET /api/v1/pools
            GET /api/v1/groups
            GET /api/v1/isps
            GET /api/v1/allocations
            GET /api/v1/allocations?format=csv
            GET /api/v1/allocations?gateway_id=bng-2
            GET /api/v1/pools/spare/reservations
            GET /api/v1/pools/fixed/reservations
            GET /api/v1/subscribers
            GET /api/v1/subscribers/bob
            GET /api/v1/sessions
            GET /api/v1/devices
            GET /api/v1/blocks
            GET /api/v1/blocks?gateway=bng-4&format=text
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
            POST /allocate {"subscriber_id":"new","pool_id":"shared","gateway_id":"bng-4"}
            POST /allocate {"subscriber_id":"new","pool_id":"fixed"}
            POST /allocate {"subscriber_id":"new","pool_id":"cutover"}
            POST /allocate {"subscriber_id":"new","pool_id":"relearnt"}
            POST /allocate {"subscriber_id":"new","pool_id":"listed"}
            """;

    /** The answers to these requests hold only for some minutes after the last write. */
    static final List<String> RECENT_QUESTIONS = """
            GET /api/v1/blocks
            GET /api/v1/blocks?gateway=bng-4&format=text
            GET /api/v1/pools/paused
            GET /api/v1/pools/timed
            GET /api/v1/pools/grown
            GET /api/v1/bngs
            GET /api/v1/allocations?pool_id=quiet
            GET /api/v1/allocations?pool_id=synced
            GET /api/v1/events?kind=address_conflict&since=1d
            GET /api/v1/pools/quiet/usage
            POST /allocate {"subscriber_id":"new","pool_id":"shared","gateway_id":"bng-7"}
            POST /allocate {"subscriber_id":"new","pool_id":"quiet","ip":"100.72.0.0"}
            """.lines().toList();

    /** The JSON field with the session listing of bng-2. */
    static final String LISTED_SESSIONS = """
            "entries":[{"ip":"100.77.0.0","subscriber_id":"zia@listed.example"},\
            {"ip":"100.77.0.1","subscriber_id":"abu@listed.example"}]""";

    private static final BngLine MAX = new BngLine("max@dial.example", 3, 1);
    private static final BngLine MAX_SECOND = new BngLine("max@dial.example", 3, 2);
    private static final BngLine NED = new BngLine("ned@solo.example", 3, 3);
    private static final BngLine OLA = new BngLine("ola@dial.example", 3, 4);
    private static final BngLine HOLDER = new BngLine("rex@block.example", 4, 7);
    private static final BngLine CONFLICTING = new BngLine("sue@block.example", 4, 8);

    /** The only line of its BNG, which sends nothing after the first part. */
    private static final BngLine SILENT = new BngLine("tom@quiet.example", 5, 9);

    private static final BngLine STATIC = new BngLine("uma@fixed.example", 8, 1);
    private static final BngLine RENUMBERED = new BngLine("val@fixed.example", 8, 2);
    private static final BngLine RELEASED = new BngLine("wes@fixed.example", 8, 3);
    private static final BngLine UNVERIFIED = new BngLine("xia@relearnt.example", 8, 4);
    private static final BngLine RESTARTED = new BngLine("yul@fixed.example", 9, 5);
    private static final BngLine LISTED = new BngLine("zia@listed.example", 2, 6);

    private Workload() {}

    static void writeFirstPart(Caller caller) throws IOException, InterruptedException {
        write(caller, FIRST_WRITES);
        for (BngLine line : List.of(MAX, MAX_SECOND, OLA, HOLDER, SILENT, RELEASED, UNVERIFIED, RESTARTED, LISTED)) {
            caller.require(line.login("A" + line.number()));
            caller.require(line.report("Start", "A" + line.number()));
        }
        caller.require(STATIC.login("A1", "100.73.0.11"));
        caller.require(STATIC.report("Start", "A1", "100.73.0.11"));
        caller.require(RENUMBERED.login("A2", "100.73.0.12"));
        caller.require(RENUMBERED.report("Start", "A2", "100.73.0.12"));
        // A node would delete this expired record in the background, while it answers the questions.
        caller.require("nexus session delete " + SILENT.user());
    }

    static void writeSecondPart(Caller caller) throws IOException, InterruptedException {
        caller.require(MAX.report("Interim-Update", "A1"));
        caller.require(NED.login("A3"));
        caller.require(NED.report("Start", "A3"));
        caller.require(OLA.report("Stop", "A4"));
        // The record of a stopped session would disappear some minutes after the fixture was generated.
        caller.require("nexus session delete " + OLA.user());
        assertThat(caller.send(CONFLICTING.report("Start", "A8", "100.70.0.0")).body())
                .contains("ADDRESS_TAKEN");
        caller.require(RENUMBERED.report("Stop", "A2", "100.73.0.12"));
        caller.require(RENUMBERED.login("B2", "100.73.0.13"));
        caller.require(RENUMBERED.report("Start", "B2", "100.73.0.13"));
        caller.require("DELETE /api/v1/allocations/" + RELEASED.user());
        caller.require(RESTARTED.accountingOn());
        caller.require("nexus session delete " + RELEASED.user());
        caller.require("nexus session delete " + RESTARTED.user());
        write(caller, LATER_WRITES);
        importPausedBlock(caller);
        markListedAddresses(caller);
    }

    /** A BNG's session listing marks the address of a lease, and one that is free. */
    private static void markListedAddresses(Caller caller) throws IOException, InterruptedException {
        caller.require(
                "RPC ApplyListing {" + ListingCalls.begin(caller, "bng-2", "listed") + "," + LISTED_SESSIONS + "}");
    }

    /** An import that binds a block pauses the blocks of its pool. */
    private static void importPausedBlock(Caller caller) throws IOException {
        Path file = Files.createTempFile("block", ".jsonl");
        try {
            Files.writeString(file, """
                    {"block":{"pool_id":"paused","prefix":"100.71.0.0/28","gateway_id":"bng-4"}}
                    """);
            caller.requireCommand("nexus import --apply", file);
        } finally {
            Files.delete(file);
        }
    }

    static List<String> questions() {
        List<String> questions = new ArrayList<>(LISTINGS.lines().toList());
        String subscribers = "once ann bob cy dee eve fay gus hal ida jon vip kim lee"
                + " max@dial.example ned@solo.example ola@dial.example pam rex@block.example tom@quiet.example"
                + " uma@fixed.example val@fixed.example wes@fixed.example xia@relearnt.example yul@fixed.example";
        for (String subscriber : subscribers.split(" ", -1)) {
            questions.add("GET /lookup?subscriber_id=" + subscriber);
            questions.add("GET /api/v1/explain?subscriber_id=" + subscriber);
        }
        String addresses = "100.63.0.2 100.64.0.2 100.64.0.3 100.64.0.4 100.64.0.5 100.64.0.6 100.64.0.7 100.65.0.3"
                + " 100.65.0.4 100.66.0.2 100.66.0.3 100.67.0.2 100.67.0.3 2001:db8::1 2001:db8:0:100::1"
                + " 100.68.0.0 100.68.0.1 100.68.0.2 100.68.0.3 100.69.0.10 100.69.0.20 2001:db8:1:1::1"
                + " 100.70.0.0 100.70.0.16 100.73.0.11 100.73.0.12 100.73.0.4 100.73.0.5 100.75.0.0"
                + " 100.77.0.0 100.77.0.1";
        for (String ip : addresses.split(" ", -1)) {
            questions.add("GET /api/v1/allocations/by-ip/" + ip);
            questions.add("GET /api/v1/explain?ip=" + ip);
            questions.add("GET /api/v1/history/" + ip + "?from=2020-01-01T00:00:00Z&to=2100-01-01T00:00:00Z");
        }
        questions.addAll(SyncWorkload.questionsBeforeTables());
        questions.addAll(TableTimerWorkload.READS);
        questions.addAll(NEXT_WRITES.lines().toList());
        questions.addAll(TableTimerWorkload.NEXT_WRITES);
        // A redial keeps its address, a policy rejects a second line, and a Stop frees the addresses for another line.
        questions.add(MAX_SECOND.login("B2"));
        questions.add(new BngLine(NED.user(), 3, 5).login("B5"));
        questions.add(MAX.report("Stop", "A1"));
        questions.add(new BngLine(MAX.user(), 3, 6).login("B6"));
        return questions;
    }

    static void write(Caller caller, String requests) throws IOException, InterruptedException {
        String expanded = requests.replace("TERMS", TERMS.formatted(LIFETIME_SECONDS))
                .replace("LIFETIME", Long.toString(LIFETIME_SECONDS));
        for (String request : expanded.lines().toList()) {
            caller.require(request);
        }
    }
}
