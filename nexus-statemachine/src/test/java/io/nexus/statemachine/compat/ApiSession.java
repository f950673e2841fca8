package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.ScenarioPool.ADDRESS;

import io.nexus.crdt.Token;
import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;

/**
 * What a BNG on the API knows of one session. A scenario sets the fields, and the methods apply the commands that a node would
 * propose for the BNG's requests. An accepted request updates the address, the generation, the token and the renewal time.
 */
final class ApiSession implements Cloneable {
    private final ScenarioPool pool;
    private final CommandScript script;

    Identity holder = Identity.of("jane");
    String gateway = "bng-1";
    String circuit = "";

    /** The device of {@link ScenarioPool#radiusSession}, so that a login counts as a redial of the same line. */
    byte[] mac = Claim.octetsOf(1);

    AllocType type;
    long ttlSeconds;
    Prefix address = ADDRESS;
    int generation;
    long renewedAtSeconds;

    long tenant;
    boolean hasBoundKey;
    boolean synchronizes;
    boolean namesAddress = true;
    boolean quotesToken;

    /** Lets an offer take a suspect address of another subscriber. */
    boolean isLastResort;

    /** If not 0, each request is a retry whose first attempt was sent this long ago. */
    long ageMillis;

    private Token token;

    ApiSession(ScenarioPool pool) {
        this.pool = pool;
        this.script = pool.script();
    }

    ApiSession copy() {
        try {
            return (ApiSession) clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the same session as another BNG knows it. The empty id stands for a caller that does not name itself. */
    ApiSession at(String otherGateway) {
        ApiSession other = copy();
        other.gateway = otherGateway;
        return other;
    }

    /** Returns a session of another subscriber with the same BNG and address. */
    ApiSession of(String subscriber) {
        ApiSession other = copy();
        other.holder = Identity.of(subscriber);
        return other;
    }

    /** Returns a session of the same subscriber and BNG on another address. */
    ApiSession on(Prefix otherAddress) {
        ApiSession other = copy();
        other.address = otherAddress;
        return other;
    }

    /** Makes the session know a grant of the present second, which the log does not hold because lost writes had it. */
    void assumeLostGrant(int lostGeneration) {
        generation = lostGeneration;
        renewedAtSeconds = script.nowMillis() / 1_000;
    }

    /** Makes the session know a token of a lost log that was longer than this one. */
    void assumeLostToken() {
        token = new Token(token.stream(), token.incarnation(), token.seq() + 1_000_000);
    }

    ApiSession allocate() {
        return call(allocation(requested()));
    }

    /** Allocates as a node below feature level 4 does. The lease then names its BNG, but stores no claim. */
    void allocateAtLevel3() {
        send(allocation(requested()));
    }

    void importLease(boolean isSession) {
        send(new ImportAllocation(allocation(address), isSession));
    }

    /** Gets an offer that lasts for 30 seconds. */
    ApiSession offer() {
        return call(new Command.Offer(pool.instance(), holder, mac, requested(), 30, attachment()));
    }

    ApiSession confirm() {
        return call(new Command.Confirm(pool.instance(), holder, requested(), type, ttlSeconds, attachment()));
    }

    ApiSession renew() {
        return call(new Command.Renew(pool.instance(), holder, ttlSeconds, generation, attachment()));
    }

    ApiSession reclaim() {
        return call(asReclaim());
    }

    void release() {
        copy().call(new Command.Release(pool.instance(), holder, requested(), generation, gateway));
    }

    /** Releases with the token, as a node does for a request that names a pool group and no address. */
    void releaseThroughGroup() {
        Command.Release release = new Command.Release(pool.instance(), holder, null, generation, gateway);
        copy().send(ClaimCommand.Call.throughGroup(release, false, token));
    }

    /** Without a generation or a token, the release of a BNG that synchronizes is no proof. */
    void releaseWithoutGeneration() {
        ApiSession vague = copy();
        vague.generation = 0;
        vague.quotesToken = false;
        vague.release();
    }

    void decline() {
        copy().call(new Command.Decline(pool.instance(), holder, requested(), generation, gateway));
    }

    void releaseByOperator() {
        at("").releaseWithoutGeneration();
    }

    /** Releases without a gateway id, and with a credential that has the role {@code bng}. */
    void releaseWithBngRole() {
        Command release = new Command.Release(pool.instance(), holder, requested(), generation, "");
        copy().send(new ClaimCommand.Call(release, ClaimCommand.Caller.withBngRole(tenant)));
    }

    void disconnect() {
        script.apply(new ClaimCommand.Disconnect(pool.instance(), holder, 0));
    }

    /** Releases all leases of the session's BNG. */
    void releaseGateway() {
        script.apply(new ClaimCommand.Call(
                new Command.ReleaseGateway(pool.instance(), gateway, 0, Command.ReleaseGateway.UNDIVIDED),
                ClaimCommand.Caller.PLAIN));
    }

    /** Returns the session in the form in which a reclaim and a table state it. */
    Reclaim asReclaim() {
        return new Reclaim(allocation(address), generation, renewedAtSeconds);
    }

    private Command.Allocate allocation(Prefix requested) {
        return new Command.Allocate(pool.instance(), holder, mac, requested, type, ttlSeconds, attachment());
    }

    private Prefix requested() {
        return namesAddress ? address : null;
    }

    private Attachment attachment() {
        return new Attachment(gateway, circuit);
    }

    private ApiSession call(Command step) {
        Token quoted = quotesToken && step instanceof Command.Release ? token : null;
        ClaimCommand.Caller caller = ClaimCommand.Caller.of(tenant, synchronizes, HighestLevels.CLUSTER);
        Command call = new ClaimCommand.Call(step, false, quoted, hasBoundKey ? caller.withBoundKey() : caller);
        send(isLastResort ? new LastResort(call) : call);
        return this;
    }

    private void send(Command command) {
        Outcome outcome =
                script.apply(ageMillis == 0 ? command : new DedupCommand.Retry(command, ageMillis, ageMillis));
        if (outcome instanceof Outcome.Accepted accepted
                && !accepted.allocations().isEmpty()) {
            Allocation granted = accepted.allocations().get(0);
            address = granted.prefix();
            generation = granted.generation();
            renewedAtSeconds = granted.renewedAtMillis() / 1_000;
            token = new Token(SegmentWorkload.SEGMENT, granted.incarnation(), granted.seq());
        }
    }
}
