package io.nexus.server.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.server.service.GroupFixture;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Role;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class BillingAllocationsTest {
    private final GroupFixture nexus = new GroupFixture(Function.identity());
    private final BillingAllocations billing = new BillingAllocations(new PoolGroupAccess(
            new PoolCommands(nexus.log), nexus.log, new PoolGroupReader(nexus.store, Runnable::run)));

    @Test
    void leaseThatEndsAfterTheRead_isReplacedByAPermanentAllocation() {
        nexus.pool("p", "10.0.0.0/29", PoolTerms.DEFAULT);
        AllocateRequest request = GroupFixture.ask("ann", "p");
        AllocateRequest forLease = request.toBuilder().setTtlSeconds(60).build();
        nexus.allocations.allocate(forLease, nexus.context()).join();
        CallContext context = nexus.context(Role.PROVISIONER);

        Granted granted = billing.allocate(
                        AllocationSpec.of(request, false, context.scope()),
                        spec -> nexus.allocations
                                .release(GroupFixture.release("ann", "p", ""), context)
                                .thenCompose(released -> nexus.allocations.allocate(forLease, context)),
                        context)
                .join();

        assertThat(granted.created()).isTrue();
        assertThat(granted.view().allocation().type()).isEqualTo(AllocType.PERMANENT);
        assertThat(granted.view().allocation().expiresAtMillis()).isZero();
    }
}
