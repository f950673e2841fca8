package io.nexus.server.node;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.raft.StateMachineFactory;
import io.nexus.cluster.replication.sink.SegmentPuller;
import io.nexus.statemachine.allocator.SegmentEngine;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.catalogue.CatalogueEngine;
import io.nexus.statemachine.codec.BatchCodec;
import io.nexus.statemachine.engine.Engine;
import io.nexus.statemachine.ratis.GroupHooks;
import io.nexus.statemachine.ratis.StoreStateMachine;
import io.nexus.statemachine.storage.NodeStore;
import java.util.function.Supplier;

/**
 * Creates the state machines of this node: a catalogue engine for the meta group, and an allocator for each segment.
 */
record EngineFactory(NodeStore store, String clusterId, Supplier<SegmentPuller> puller, RuleListener rules)
        implements StateMachineFactory {
    @Override
    public Machine create(int segment, int incarnation, GroupHooks hooks) {
        Engine engine =
                segment == META_SEGMENT ? new CatalogueEngine() : new SegmentEngine(segment).withListener(rules);
        return Machine.of(new StoreStateMachine(
                segment,
                store,
                Genesis.position(clusterId, segment),
                incarnation,
                engine,
                hooks,
                puller.get(),
                BatchCodec::decode));
    }
}
