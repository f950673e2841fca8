package io.nexus.statemachine.allocator.state;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** What the wrappers of a command say about its caller, and which BNG has turned out to have sent it. Lives for one command. */
public final class ApiCall {
    /** A command that makes no claims, such as a RADIUS login or any command below feature level 4. */
    public static final ApiCall NONE = new ApiCall(null, (pool, gateway) -> false);

    private final @Nullable Command proposed;
    private final BiPredicate<PoolState, String> synchronizes;
    private @Nullable Sender sender;

    /**
     * A BNG, and the pool that it has called.
     *
     * @param isInferred the call is a renewal without a gateway id, which the BNG's standby may have sent
     */
    public record Sender(PoolState pool, Bng bng, boolean synchronizes, boolean isInferred) {}

    public ApiCall(@Nullable Command proposed, BiPredicate<PoolState, String> synchronizes) {
        this.proposed = proposed;
        this.synchronizes = synchronizes;
    }

    public boolean tracksClaims() {
        return proposed != null;
    }

    /** Notes that the BNG can reach the pool. Returns false if the command makes no claim, or names no BNG. */
    public boolean heardFrom(PoolState pool, String gateway) {
        return heardFrom(pool, gateway, false);
    }

    public boolean heardFrom(PoolState pool, String gateway, boolean isInferred) {
        if (proposed == null || gateway.isEmpty() || !new Attachment(gateway, "").isPossible()) {
            return false;
        }
        sender = new Sender(pool, Bng.ofApi(gateway), synchronizes.test(pool, gateway), isInferred);
        return true;
    }

    public @Nullable Sender sender() {
        return sender;
    }

    /** Returns the command's generation if the caller has stated it, and otherwise 0. */
    public int stated(int generation) {
        ClaimCommand.Call call = wrapper();
        return call != null && call.hasBindingGeneration() ? 0 : generation;
    }

    /** True if the lease has the command's generation. */
    public boolean matches(UnitState lease, int generation) {
        return lease.matchesGeneration(generation) || (stated(generation) == 0 && lease.hasHadGeneration(generation));
    }

    /** True if the command is a release without a gateway id whose credential has the role {@code bng}. */
    public boolean hasBngRole() {
        ClaimCommand.Call call = wrapper();
        return call != null && call.caller().hasBngRole();
    }

    public boolean isDryRun() {
        return proposed instanceof Command.DryRun;
    }

    /** Returns the scope that the command states, or 0. */
    public long tenant() {
        ClaimCommand.Call call = wrapper();
        return call == null ? 0 : call.caller().tenant();
    }

    /** True if the command is a release that names no address. */
    public boolean releasesAnyAddress() {
        ClaimCommand.Call call = wrapper();
        return call != null && call.step() instanceof Command.Release release && release.prefix() == null;
    }

    /** See {@link ClaimCommand.Call#needsOwnToken}. */
    public boolean needsOwnToken() {
        ClaimCommand.Call call = wrapper();
        return call != null && call.needsOwnToken();
    }

    public @Nullable Token token() {
        ClaimCommand.Call call = wrapper();
        return call == null ? null : call.token();
    }

    /** Returns the time since the first attempt was sent, without the time that this one has spent in the network. */
    public long ageMillis() {
        return proposed instanceof DedupCommand.Retry retry ? retry.ageMillis() : 0;
    }

    private ClaimCommand.@Nullable Call wrapper() {
        return proposed == null ? null : ClaimCommand.Call.in(proposed);
    }
}
