package io.nexus.server.simulation;

import io.nexus.statemachine.model.FeatureLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plays a <em>packet script</em>: a text file of RADIUS packets, faults and expected results. The real services and engines
 * run on the nodes n1, n2 and n3 in simulated time. Nothing is random, and a Raft command takes 2 ms.
 *
 * <pre>{@code
 * pool v4 10.0.0.0/29
 * isp v4
 * session a user=ann mac=1
 * login a => 10.0.0.2
 * start a
 * stop a ip=                  # this Stop names no address
 * address 10.0.0.2 => suspect ann PARTIAL_STOP
 * }</pre>
 *
 * <p>Each line is a step. Its result must equal the text after the arrow, if it has one. Times are in seconds and may have a
 * fraction. The lists below show each key with its default. {@code [POOL...]} means the segments of these pools, or else all.
 *
 * <p>A result such as {@code => POOL_EXHAUSTED (level 5: 10.0.0.2)} also names the wrong result of feature level 5. The script then
 * runs at that level too, up to the first such step.
 *
 * <h2>Configuration</h2>
 *
 * <pre>{@code
 * cluster [released-freeradius] [queued-restarts] [no-heartbeats]
 *                             Only as the first step. Without heartbeats, no node announces its dropped reports.
 * pool NAME CIDR ttl=180 selection=lowest hold=0 quarantine=0 [strict] [blocks] [segment=1..4]
 *                             The pools take the segments in turn. A prefix is a /56, and a block has four units.
 *                             The first IPv4 host address is the gateway.
 * group NAME POOL...
 * isp POOL_OR_GROUP... second-line=allow partial=reject
 * reserve POOL ADDRESS user=NAME|mac=02:00:00:00:00:01
 * silence-limit SECONDS       Sets leases.silent_bng_max.
 * }</pre>
 *
 * <h2>Packets</h2>
 *
 * <pre>{@code
 * defaults KEY=VALUE...       Sets keys for later sessions, Accounting-On and Accounting-Off.
 * session NAME [like=SESSION] KEY=VALUE...
 *                             Defines or changes a session. "like" copies all keys but the id, and shares the other
 *                             session's Access-Accept until this one has its own.
 * login SESSION               => 10.0.0.2 2001:db8::/56, or a reason such as POOL_EXHAUSTED
 * connect SESSION... KEY=VALUE...
 *                             Defines sessions that have their own MAC addresses and echo Class, and sends each one's
 *                             login and Start. => the distinct results of the logins
 * start|update|stop SESSION   => ok, a reason, or "uncommitted" if the node acknowledges a failed commit
 * accounting-on|accounting-off
 * resend PACKET               Sends an exact duplicate, apart from the keys of this step.
 * answer PACKET               Waits for the result of an "async" packet.
 * wait SECONDS [reporting=SESSION,...] every=60
 *                             The sessions report at the end of each period. => their distinct results
 * }</pre>
 *
 * <p>A packet's own keys override its session's, and an empty value omits the attribute. {@code as=PACKET} names the packet.
 * With {@code lost} it reaches no node until it is resent, and with {@code async} the script does not wait for its answer.
 *
 * <pre>{@code
 * user=NAME id=NAME           User-Name, to which the realm is added, and Acct-Session-Id
 * bng=bng1 nas-ip             NAS-Identifier and NAS-IP-Address
 * mac                         Calling-Station-Id, as a number up to 127
 * port port-id circuit remote NAS-Port, NAS-Port-Id, the circuit id and the remote id
 * static                      Logins: the Framed-IP-Address in the AAA server's reply
 * ip prefix                   Reports: by default those of the session's latest Access-Accept. A login has only its own.
 * class=own|SESSION           Reports: the Class of that session's latest Access-Accept; by default none
 * bundle links                Reports: Acct-Multi-Session-Id and Acct-Link-Count
 * delay=0 age                 Reports: Acct-Delay-Time, and Acct-Session-Time, which counts from the Start by default
 * timestamp                   Reports: Event-Timestamp relative to now, such as -30
 * 3GPP-IMSI=... Cisco-AVPair=a=1&b=2
 *                             Any attribute by its RADIUS name; "&" separates several values
 * node=n1 via=http|udp source=203.0.113.1
 * path                        The name of the accounting path; by default the node's
 * }</pre>
 *
 * <h2>Session tables</h2>
 *
 * <pre>{@code
 * table BNG [ADDRESS[=USER]...] takes=0
 *                             Sends a complete table to all pools, which opts the BNG in with a period of five minutes.
 *                             If it "takes" time from its beginning until it is applied, the script goes on meanwhile.
 * promise POOL BNG            => yes if the BNG's tables suffice for the promise of the reuse rule, or no
 * }</pre>
 *
 * <h2>Requests of an operator or of billing</h2>
 *
 * <p>The result is the granted address, ok, or a reason.
 *
 * <pre>{@code
 * allocate USER POOL [ip=ADDRESS] [imported]
 * release USER POOL
 * release-bng BNG
 * release-suspects POOL
 * exclude POOL [ADDRESS...]   Replaces the pool's exclusions.
 * shrink POOL CIDR            Begins the shrink, or repeats it. => ok once it is complete, or else waiting
 * delete POOL
 * }</pre>
 *
 * <h2>Faults and repairs</h2>
 *
 * <pre>{@code
 * lag NODE [POOL...]          The replica stands still, except when a read waits for it.
 * lag-catalogue NODE          The same for its pools and ISPs.
 * cut-off NODE                The node reaches no leader. The others notice after 10 s.
 * heal NODE                   Ends all three.
 * leader-down|leader-up [POOL...]
 * command POOL fails|unanswered|slow after=0 node=n1 [type=RollBackLogin]
 *                             Hits the node's next such command. The last two are applied "after" that time.
 * clock SECONDS|restart|confirm
 *                             Sets the error of all wall clocks, restarts the lease clock, or confirms the time.
 * backup NAME [POOL...]       Copies the rows, as a backup or a stopped replica has them.
 * restore BACKUP              Needs all segments. This step and the next also bring the leaders back.
 * recover BACKUP [orphans=BACKUP]
 *                             Forces a recovery, which adopts the leases of the newer copy.
 * resume                      Ends the learning of all pools.
 * }</pre>
 *
 * <h2>Queries</h2>
 *
 * <pre>{@code
 * address ADDRESS             => free, leased ann, held ann, quarantined, or suspect ann RESTART
 * sessions ADDRESS            => the lease's session ids and states, such as a:OPEN b:OPEN, or none
 * reply SESSION ATTRIBUTE     => its value in the latest Access-Accept, or none
 * learning POOL               => yes or no
 * mark TIME                   Names the current time.
 * history ADDRESS TIME        => users with their "mac", then warnings, such as ann/1 LOST_WRITES, or none
 * }</pre>
 */
final class PacketScript implements AutoCloseable {
    private final Variant variant;
    private final Map<String, Long> marks = new HashMap<>();
    private ScriptedCluster cluster;
    private ScriptedBngs bngs;
    private ScriptedQueries queries;
    private ScriptedOperator operator;
    private boolean hasExpectation;

    /** @param transport the default of the key "via" */
    record Variant(int featureLevel, String transport) {
        static final Variant DEFAULT = new Variant(FeatureLevel.HIGHEST, "http");
    }

    private PacketScript(Variant variant) {
        this.variant = variant;
    }

    /** Throws an AssertionError with the file and line of the first step that is invalid or has another result. */
    static void play(String file, List<String> lines, Variant variant) {
        int number = 0;
        try (PacketScript script = new PacketScript(variant)) {
            for (String line : lines) {
                number++;
                String text = line.replaceFirst("#.*", "").strip();
                if (text.isEmpty()) {
                    continue;
                }
                ScriptStep step = new ScriptStep(text);
                if (variant.featureLevel == FeatureLevel.LEVEL_5 && step.expectedAtLevel5() != null) {
                    script.check(step, step.expectedAtLevel5());
                    return;
                }
                script.check(step, step.expected());
            }
            script.finish();
        } catch (RuntimeException e) {
            throw new AssertionError(file + ":" + number + ": " + e.getMessage(), e);
        }
    }

    private void check(ScriptStep step, @Nullable String expected) {
        String actual = run(step);
        step.requireAllRead();
        if (expected != null) {
            hasExpectation = true;
            if (!expected.equals(actual)) {
                throw new IllegalStateException(
                        "expected " + expected + ", but got " + (actual == null ? "no result" : actual));
            }
        }
    }

    private void finish() {
        if (!hasExpectation) {
            throw new IllegalStateException("the script expects nothing");
        }
        if (cluster.hasUnusedFault()) {
            throw new IllegalStateException("a planned fault has hit no command");
        }
    }

    /** Returns null if the step has no result. */
    private @Nullable String run(ScriptStep step) {
        String verb = step.word();
        if (cluster == null) {
            boolean hasOptions = verb.equals("cluster");
            cluster = new ScriptedCluster(hasOptions ? step : new ScriptStep(""), variant.featureLevel);
            bngs = new ScriptedBngs(cluster, variant.transport);
            operator = new ScriptedOperator(cluster);
            queries = new ScriptedQueries(cluster.simulated);
            if (hasOptions) {
                return null;
            }
        }
        return switch (verb) {
            case "login" -> bngs.login(step);
            case "connect" -> bngs.connect(step);
            case "start" -> bngs.report("Start", step);
            case "update" -> bngs.report("Interim-Update", step);
            case "stop" -> bngs.report("Stop", step);
            case "accounting-on" -> bngs.announceRestart("Accounting-On", step);
            case "accounting-off" -> bngs.announceRestart("Accounting-Off", step);
            case "resend" -> bngs.resend(step);
            case "answer" -> bngs.answer(step.word());
            case "wait" -> bngs.pass(ScriptStep.millis(step.word()), step);
            case "reply" -> bngs.replyAttribute(step.word(), step.word());
            case "allocate" -> operator.allocate(step);
            case "release" -> operator.release(step);
            case "release-bng" -> operator.releaseBng(step.word());
            case "release-suspects" -> operator.releaseSuspects(step);
            case "exclude" -> operator.exclude(step);
            case "shrink" -> operator.shrink(step);
            case "delete" -> operator.delete(step);
            case "address" -> queries.address(step.word());
            case "sessions" -> queries.sessions(step.word());
            case "learning" -> queries.learning(cluster.pool(step.word()));
            case "promise" -> queries.promise(cluster.pool(step.word()), step.word());
            case "history" -> queries.history(step.word(), ScriptStep.named(marks, "time", step.word()));
            default -> {
                runWithoutResult(verb, step);
                yield null;
            }
        };
    }

    private void runWithoutResult(String verb, ScriptStep step) {
        switch (verb) {
            case "defaults" -> bngs.setDefaults(step);
            case "session" -> bngs.define(step.word(), step);
            case "mark" -> marks.put(step.word(), cluster.now());
            default -> cluster.play(verb, step);
        }
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
