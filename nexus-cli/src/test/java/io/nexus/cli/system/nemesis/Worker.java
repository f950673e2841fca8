package io.nexus.cli.system.nemesis;

import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.cli.system.nemesis.Op.Kind;
import io.nexus.cli.system.nemesis.Op.Read;
import io.nexus.cli.system.nemesis.Op.Result;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * One client of the load: it has subscribers of its own in one pool and does one call at a time. Writes go to a random
 * node and on to the next where it cannot serve, reads to one random node.
 */
final class Worker {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(8);
    /** A client repeats a call at a dead node until its time is over; the worker waits for it. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    /** A node that did not answer is left alone for so long: nobody keeps on asking a dead one. */
    private static final long AVOID_NANOS = 1_000_000_000;

    private static final long BOUND_MILLIS = 2000;
    /** Of the addresses seen in a pool so many are remembered, for all workers together. */
    private static final int SEEN_MAX = 64;

    private static final String ANY = "any";

    private final Workload load;
    private final String pool;
    private final String name;
    private final List<String> seen;
    private final Random random;
    private final Map<String, String> tokens = new HashMap<>();
    private final Map<String, Long> recoveriesBeforeToken = new HashMap<>();
    private final int[] lives;
    private final long[] avoidUntil;

    /** @param seen addresses of the pool that some worker was given lately; synchronized */
    Worker(Workload load, String pool, String name, int subscribers, List<String> seen, long seed) {
        this.load = load;
        this.pool = pool;
        this.name = name;
        this.seen = seen;
        this.random = new Random(seed);
        this.lives = new int[subscribers];
        this.avoidUntil = new long[load.servers().size()];
    }

    void run() {
        List<NexusClient> readers = load.servers().stream()
                .map(server -> load.client(List.of(server), READ_TIMEOUT))
                .toList();
        try (NexusClient writer = load.client(load.servers(), WRITE_TIMEOUT)) {
            while (!load.stopped()) {
                int number = random.nextInt(lives.length);
                load.unlessSuspended(() -> step(writer, readers, name + "-s" + number + "-" + lives[number], number));
                load.pause();
            }
        } finally {
            readers.forEach(NexusClient::close);
        }
    }

    /**
     * A write whose outcome is unknown may still take effect much later, a release that a paused node had received for
     * instance: such a subscriber is left alone and another takes its place.
     */
    private void step(NexusClient writer, List<NexusClient> readers, String subscriber, int number) {
        int dice = random.nextInt(100);
        if (dice < 38) {
            lives[number] += allocate(writer, subscriber) ? 0 : 1;
        } else if (dice < 58) {
            lives[number] += release(writer, subscriber) ? 0 : 1;
        } else {
            int node = random.nextInt(readers.size());
            boolean there = load.isPresent(load.servers().get(node));
            if (there && (avoidUntil[node] == 0 || System.nanoTime() - avoidUntil[node] > 0)) {
                boolean answered = read(readers.get(node), load.servers().get(node), subscriber, dice);
                avoidUntil[node] = answered ? 0 : System.nanoTime() + AVOID_NANOS;
            }
        }
    }

    private boolean read(NexusClient reader, String node, String subscriber, int dice) {
        if (dice < 70) {
            return lookup(reader, node, subscriber, tokens.containsKey(subscriber) ? Read.TOKEN : Read.ANY);
        } else if (dice < 80) {
            return lookup(reader, node, subscriber, Read.ANY);
        } else if (dice < 84) {
            return lookup(reader, node, subscriber, Read.BOUND);
        } else if (dice < 92) {
            return lookup(reader, node, subscriber, Read.OWNER);
        }
        return lookupAddress(reader, node);
    }

    /* --------------- calls --------------- */

    /** False if the outcome is unknown. */
    private boolean allocate(NexusClient client, String subscriber) {
        Call call = new Call(Kind.ALLOCATE, subscriber, ANY, Read.ANY);
        try {
            AllocateResponse answer = join(client.allocate(AllocateRequest.newBuilder()
                    .setSubscriberId(subscriber)
                    .setPoolId(pool)
                    .build()));
            keepToken(subscriber, answer.getToken());
            String address = Workload.address(answer.getAllocation());
            saw(answer.getAllocation().getIp());
            call.answered(address, answer.getCreated(), -1);
            return true;
        } catch (NexusClientException e) {
            return call.failed(e) != Result.UNKNOWN;
        }
    }

    /** False if the outcome is unknown. */
    private boolean release(NexusClient client, String subscriber) {
        Call call = new Call(Kind.RELEASE, subscriber, ANY, Read.ANY);
        try {
            ReleaseResponse answer = join(client.release(ReleaseRequest.newBuilder()
                    .setSubscriberId(subscriber)
                    .setPoolId(pool)
                    .build()));
            keepToken(subscriber, answer.getToken());
            call.answered(first(answer.getReleasedList()), false, -1);
            return true;
        } catch (NexusClientException e) {
            return call.failed(e) != Result.UNKNOWN;
        }
    }

    /** False if the node could not answer. */
    private boolean lookup(NexusClient client, String node, String subscriber, Read read) {
        Call call = new Call(Kind.LOOKUP, subscriber, node, read);
        Consistency.Builder consistency = Consistency.newBuilder();
        switch (read) {
            case ANY -> {}
            case BOUND -> consistency.setMaxStalenessMs(BOUND_MILLIS);
            case TOKEN -> consistency.setToken(tokens.getOrDefault(subscriber, ""));
            case OWNER -> consistency.setOwner(true);
        }
        try {
            LookupResponse answer = join(client.lookupBySubscriber(LookupRequest.newBuilder()
                    .setSubscriberId(subscriber)
                    .setPoolId(pool)
                    .setConsistency(consistency)
                    .build()));
            call.answered(first(answer.getAllocationsList()), false, answer.getStalenessMs());
            return true;
        } catch (NexusClientException e) {
            boolean predatesRecovery = read == Read.TOKEN && recoveriesBeforeToken.get(subscriber) < load.recoveries();
            if (predatesRecovery && e.reason().equals("WRITE_LOST")) {
                // Recovery refuses the tokens of the entries that it replayed. The leader must still have the write.
                return lookup(client, node, subscriber, Read.OWNER);
            }
            call.failed(e);
            return false;
        }
    }

    private void keepToken(String subscriber, String token) {
        tokens.put(subscriber, token);
        recoveriesBeforeToken.put(subscriber, load.recoveries());
    }

    /** False if the node could not answer. */
    private boolean lookupAddress(NexusClient client, String node) {
        String ip;
        synchronized (seen) {
            if (seen.isEmpty()) {
                return true;
            }
            ip = seen.get(random.nextInt(seen.size()));
        }
        long start = System.nanoTime();
        try {
            LookupResponse answer = join(client.lookupByIp(LookupByIPRequest.newBuilder()
                    .setIp(ip)
                    .setConsistency(Consistency.newBuilder().setOwner(true))
                    .build()));
            String holder = answer.getAllocationsCount() == 0
                    ? null
                    : answer.getAllocations(0).getSubscriberId();
            load.record(new AddressRead(pool, ip + "/32", holder, node, start, System.nanoTime()));
            return true;
        } catch (NexusClientException e) {
            return false;
        }
    }

    private void saw(String ip) {
        synchronized (seen) {
            if (seen.size() < SEEN_MAX) {
                seen.add(ip);
            } else {
                seen.set(random.nextInt(SEEN_MAX), ip);
            }
        }
    }

    private static <T> T join(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            NexusClientException failure = (NexusClientException) e.getCause();
            if (failure.code() == Status.Code.UNAUTHENTICATED || failure.code() == Status.Code.PERMISSION_DENIED) {
                throw new IllegalStateException("A node refused the load's valid key: " + failure, failure);
            }
            throw failure;
        }
    }

    private static @Nullable String first(List<Allocation> allocations) {
        return allocations.isEmpty() ? null : Workload.address(allocations.get(0));
    }

    /** A call from its start on, to be recorded when it ends. */
    private final class Call {
        private final Kind kind;
        private final String subscriber;
        private final String node;
        private final Read read;
        private final long start = System.nanoTime();

        Call(Kind kind, String subscriber, String node, Read read) {
            this.kind = kind;
            this.subscriber = subscriber;
            this.node = node;
            this.read = read;
        }

        void answered(@Nullable String address, boolean created, long stalenessMillis) {
            end(Result.OK, address, created, stalenessMillis, "");
        }

        Result failed(NexusClientException failure) {
            Result result = kind == Kind.LOOKUP ? Result.FAILED : ofWrite(failure);
            String what = failure.code() == Status.Code.UNAVAILABLE ? "unavailable" : failure.getMessage();
            end(result, null, false, -1, failure.reason() + " " + what);
            return result;
        }

        private static Result ofWrite(NexusClientException failure) {
            return switch (failure.code()) {
                case NOT_FOUND -> Result.ABSENT;
                case RESOURCE_EXHAUSTED, ALREADY_EXISTS, FAILED_PRECONDITION -> Result.REFUSED;
                // A node that could not be reached may have got the request all the same.
                case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> Result.UNKNOWN;
                default -> throw new IllegalStateException("unexpected answer: " + failure, failure);
            };
        }

        private void end(
                Result result, @Nullable String address, boolean created, long stalenessMillis, String detail) {
            load.record(new Op(
                    kind,
                    pool,
                    subscriber,
                    node,
                    start,
                    System.nanoTime(),
                    result,
                    address,
                    created,
                    read,
                    stalenessMillis,
                    detail));
        }
    }
}
