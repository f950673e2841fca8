package io.nexus.cli.system.nemesis;

import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.api.v1.UpdatePoolRequest;
import java.util.concurrent.CompletionException;

/**
 * A number that only grows, kept in one kind of the cluster's data, so that two answers can be ordered. Calls block, and
 * throw {@link CompletionException} when they are not served.
 */
sealed interface Counter {
    String subject();

    /** Stores the version that follows the current one. May be repeated after a failure. */
    void write(NexusClient client, long version);

    /** Reads the version from the store of the client's node, without any freshness requirement. */
    long read(NexusClient client);

    /** Version n is an allocation for subscriber n. Subscriber n - 1 is released after it. */
    record Allocations(String pool) implements Counter {
        private static final String PREFIX = "counter-";

        static String subscriber(long version) {
            return PREFIX + version;
        }

        @Override
        public String subject() {
            return "the allocations of pool " + pool;
        }

        @Override
        public void write(NexusClient client, long version) {
            client.allocate(AllocateRequest.newBuilder()
                            .setSubscriberId(subscriber(version))
                            .setPoolId(pool)
                            .build())
                    .join();
            try {
                client.release(ReleaseRequest.newBuilder()
                                .setSubscriberId(subscriber(version - 1))
                                .setPoolId(pool)
                                .build())
                        .join();
            } catch (CompletionException e) {
                // The first version has no predecessor, and a repeated write may have released it already.
                if (!(e.getCause() instanceof NexusClientException refusal
                        && refusal.code() == Status.Code.NOT_FOUND)) {
                    throw e;
                }
            }
        }

        @Override
        public long read(NexusClient client) {
            ListAllocationsRequest request = ListAllocationsRequest.newBuilder()
                    .setPoolId(pool)
                    .setPageSize(1000)
                    .build();
            return client.ask(QueryServiceGrpc.getListAllocationsMethod(), request).join().getAllocationsList().stream()
                    .mapToLong(held -> Long.parseLong(held.getSubscriberId().substring(PREFIX.length())))
                    .max()
                    .orElse(0);
        }
    }

    /** The version is a setting of a pool, which the catalogue holds. */
    record PoolSetting(String pool) implements Counter {
        @Override
        public String subject() {
            return "the settings of pool " + pool;
        }

        @Override
        public void write(NexusClient client, long version) {
            client.updatePool(UpdatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId(pool).setDeclineSeconds(version))
                            .addFields("decline_seconds")
                            .build())
                    .join();
        }

        @Override
        public long read(NexusClient client) {
            return client.getPool(pool).join().getSpec().getDeclineSeconds();
        }
    }

    /** The version is the name in a subscriber record, which is replicated outside of Raft. */
    record SubscriberRecord(String id) implements Counter {
        @Override
        public String subject() {
            return "the record of subscriber " + id;
        }

        @Override
        public void write(NexusClient client, long version) {
            SubscriberConfig config = SubscriberConfig.newBuilder()
                    .setId(id)
                    .setName(Long.toString(version))
                    .build();
            client.records().putSubscriber(config, "").join();
        }

        @Override
        public long read(NexusClient client) {
            return Long.parseLong(client.records().getSubscriber(id).join().getName());
        }
    }
}
