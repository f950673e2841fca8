package io.nexus.statemachine.allocator;

import static io.nexus.statemachine.allocator.ClaimSegment.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One process of a BNG on the API. It sends its requests, {@code SyncGateway} calls and session tables to a {@link TestSegment}. */
public record TestBng(TestSegment segment, String gateway, long process, long tenant) {
    public TestBng(TestSegment segment, String gateway, long process) {
        this(segment, gateway, process, 0);
    }

    /** Returns another process that uses the same gateway id with a credential of another scope. */
    public TestBng ofTenant(long other) {
        return new TestBng(segment, gateway, process + other, other);
    }

    /** Returns a second process that uses the same gateway id. */
    public TestBng otherProcess() {
        return new TestBng(segment, gateway, process + 1, tenant);
    }

    /** The BNG's commands do not raise the segment above level 4 unless a leader has done so. */
    private int level() {
        byte[] guard = segment.rows.get(RowKeys.expiryGuard());
        return Math.max(
                FeatureLevel.LEVEL_4,
                guard == null ? 0 : ExpiryGuardRow.decode(guard).limits().featureLevel());
    }

    public Attachment attachment() {
        return new Attachment(gateway, "");
    }

    /* --------------- requests --------------- */

    public Outcome send(Command request) {
        return segment.apply(
                new LastResort(new ClaimCommand.Call(request, ClaimCommand.Caller.of(tenant, false, level()))));
    }

    /** Returns the one allocation of an outcome, which must be a success. */
    public static Allocation granted(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Accepted.class);
        List<Allocation> allocations = ((Outcome.Accepted) outcome).allocations();
        assertThat(allocations).hasSize(1);
        return allocations.get(0);
    }

    /** Returns the reason of an outcome, which must be a rejection. */
    public static Reason refused(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Outcome.Rejected) outcome).reason();
    }

    /** Returns a request for this address, or for any if it is null. A lease time of 0 selects the pool's. */
    public Command.Allocate request(Identity holder, Prefix address, long ttlSeconds) {
        return new Command.Allocate(POOL, holder, TestSegment.NO_MAC, address, null, ttlSeconds, attachment());
    }

    public Allocation allocate(String subscriber) {
        return allocate(Identity.of(subscriber), 0);
    }

    public Allocation allocate(Identity holder, long ttlSeconds) {
        return granted(send(request(holder, null, ttlSeconds)));
    }

    public Allocation offer(String subscriber) {
        return granted(
                send(new Command.Offer(POOL, Identity.of(subscriber), TestSegment.NO_MAC, null, 30, attachment())));
    }

    public Outcome renew(Allocation lease) {
        return send(new Command.Renew(lease.instance(), lease.holder(), 0, lease.generation(), attachment()));
    }

    /** Releases the lease, and quotes its generation and the token of its grant. */
    public Outcome release(Allocation lease) {
        return release(lease, lease.generation(), new Token(TestSegment.SEGMENT, lease.incarnation(), lease.seq()));
    }

    /** Releases the lease, and quotes this generation unless it is 0, and this token unless it is null. */
    public Outcome release(Allocation lease, int generation, Token token) {
        return segment.apply(new ClaimCommand.Call(
                new Command.Release(lease.instance(), lease.holder(), null, generation, gateway),
                false,
                token,
                ClaimCommand.Caller.PLAIN));
    }

    /* --------------- synchronization --------------- */

    public Outcome.Synchronized call() {
        return call(null);
    }

    /** Calls with a page of a table, or with none if it is null. The call concerns all pools of the segment. */
    public Outcome.Synchronized call(SyncCommand.Page page) {
        List<Integer> pools = new ArrayList<>();
        segment.rows.scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            pools.add(RowKeys.instance(key));
        });
        return (Outcome.Synchronized) segment.apply(
                new SyncCommand.Call(gateway, tenant, process, pools, page, Math.min(level(), FeatureLevel.LEVEL_5)));
    }

    /** Returns a token that follows all requests so far. */
    public TableToken token() {
        segment.pass(1);
        TableToken token = call().token();
        segment.pass(1);
        return token;
    }

    /** Sends a complete table with these sessions. */
    public Outcome.Synchronized list(Allocation... sessions) {
        return list(token(), sessions);
    }

    /** Sends a complete table that the BNG read after it got the token. */
    public Outcome.Synchronized list(TableToken token, Allocation... sessions) {
        return call(page(token, Stream.of(sessions).map(this::inUse).toList(), List.of()));
    }

    /** Answers that the BNG has no session on the lease's address. */
    public Outcome.Synchronized deny(Allocation lease) {
        return call(page(token(), List.of(), List.of(lease.prefix())));
    }

    /** Returns the only page of a new table, or of an answer if it names the addresses about which Nexus has asked. */
    public SyncCommand.Page page(TableToken token, List<Reclaim> sessions, List<Prefix> asked) {
        return new SyncCommand.Page(
                token, segment.newId(), 0, true, 0, sessions, List.of(), asked, SyncCommand.Outside.NONE);
    }

    /** Returns the session of this lease, as a table lists it and as a renewal with {@code in_use} states it. */
    public Reclaim inUse(Allocation lease) {
        return new Reclaim(
                new Command.Allocate(
                        lease.instance(), lease.holder(), lease.mac(), lease.prefix(), lease.type(), 0, attachment()),
                lease.generation(),
                lease.renewedAtMillis() / 1_000);
    }

    /** Returns a session of which Nexus may have no record. */
    public Reclaim inUse(String subscriber, Prefix address, int generation) {
        return new Reclaim(request(Identity.of(subscriber), address, 0), generation, segment.clock / 1_000);
    }

    /** Sends a complete table with this one session. */
    public Outcome.Synchronized list(Reclaim session) {
        return call(page(token(), List.of(session), List.of()));
    }
}
