package io.nexus.server.service;

import io.nexus.statemachine.model.Identity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the command ids by which the state machine detects duplicates. A request with a request id hashes to the same
 * command id on every node. Other requests draw from a per-process sequence with a random start, so collisions between
 * processes are improbable. Thread-safe.
 */
public final class CommandIds {
    private final AtomicLong next;
    private final String kindPrefix;

    public CommandIds() {
        this(new SecureRandom().nextLong());
    }

    /** Starts the sequence at a given id, so that a simulation can repeat a run. */
    public CommandIds(long first) {
        this(new AtomicLong(first), "");
    }

    private CommandIds(AtomicLong next, String kindPrefix) {
        this.next = next;
        this.kindPrefix = kindPrefix;
    }

    /** Returns ids that share this sequence, but hash equal requests differently from every other namespace. */
    public CommandIds inNamespace(String namespace) {
        return new CommandIds(next, namespace + '\n');
    }

    /** Returns the next id of the sequence, which never repeats within this process. */
    public long next() {
        return next.getAndIncrement();
    }

    /**
     * Returns the command id of a request.
     *
     * @param kind the kind of request; a request id may be used once per kind. It is hashed, so callers must never
     *     change their literal.
     * @param requestId null if the caller gave none, which yields a fresh id
     */
    public long of(String kind, String subscriber, @Nullable String requestId) {
        if (requestId == null) {
            return next();
        }
        MessageDigest digest = sha256();
        for (String part : new String[] {kindPrefix.isEmpty() ? kind : kindPrefix + kind, subscriber, requestId}) {
            byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
            digest.update(
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).flip());
            digest.update(bytes);
        }
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    /** Derives the id for the next step of a request, after the step with this id has ended without effect. */
    public static long after(long commandId) {
        return ByteBuffer.wrap(sha256().digest(ByteBuffer.allocate(Long.BYTES)
                        .putLong(commandId)
                        .array()))
                .getLong();
    }

    /**
     * Like {@link #of}, but also hashes the pool, DUID and IAID, so that one request id can cover several allocations.
     */
    public long ofAllocation(String kind, String poolId, Identity holder, @Nullable String requestId) {
        String scopedKind = requestId == null
                ? kind
                : String.join(" ", kind, poolId, HexFormat.of().formatHex(holder.duid()), "" + holder.iaid());
        return of(scopedKind, holder.subscriber(), requestId);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide SHA-256.", e);
        }
    }
}
