package io.nexus.server.admin.diagnostics;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.RadiusClientSummary;
import io.nexus.cluster.peer.UnaryCall;
import io.nexus.cluster.peer.v1.CompareSecretsReply;
import io.nexus.cluster.peer.v1.CompareSecretsRequest;
import io.nexus.cluster.peer.v1.RadiusSecretServiceGrpc;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SecretTable;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.config.SharedSettings;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Describes this node's RADIUS clients for its report. Any digest of a secret would let the report's reader test guesses
 * offline, so the nodes compare secrets among themselves: one sends a proof of each secret to the peer ports of the others,
 * which reply only with the names of the entries that differ. Thread-safe, never blocks.
 */
public final class RadiusSettingsProbe extends RadiusSecretServiceGrpc.RadiusSecretServiceImplBase {
    private static final long TIMEOUT_SECONDS = 3;
    private static final int NONCE_BYTES = 16;
    private static final String ALGORITHM = "HmacSHA256";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Supplier<RadiusClients> clients;
    private final Supplier<Map<String, Channel>> peers;

    /** @param peers supplies the channels to the other members, by node id */
    public RadiusSettingsProbe(Supplier<RadiusClients> clients, Supplier<Map<String, Channel>> peers) {
        this.clients = clients;
        this.peers = peers;
    }

    /** Never fails. It skips a member that does not reply, which the probe of the ports reports. */
    CompletableFuture<List<RadiusClientSummary>> probe() {
        List<RadiusClient> entries = clients.get().all();
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        CompareSecretsRequest request = request(entries);
        Map<String, CompletableFuture<CompareSecretsReply>> replies = new TreeMap<>();
        peers.get().forEach((nodeId, channel) -> replies.put(nodeId, ask(channel, request)));
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        entries.stream().map(entry -> summary(entry, replies)).toList());
    }

    private static CompareSecretsRequest request(List<RadiusClient> entries) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        CompareSecretsRequest.Builder request =
                CompareSecretsRequest.newBuilder().setNonce(ByteString.copyFrom(nonce));
        entries.forEach(entry -> request.putProofs(entry.name(), ByteString.copyFrom(proof(entry, nonce))));
        return request.build();
    }

    private static CompletableFuture<CompareSecretsReply> ask(Channel channel, CompareSecretsRequest request) {
        CompletableFuture<CompareSecretsReply> reply = UnaryCall.of(observer -> RadiusSecretServiceGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .compareSecrets(request, observer));
        return reply.exceptionally(failure -> CompareSecretsReply.getDefaultInstance());
    }

    private static RadiusClientSummary summary(
            RadiusClient entry, Map<String, CompletableFuture<CompareSecretsReply>> replies) {
        return RadiusClientSummary.newBuilder()
                .setName(entry.name())
                .putAllSettings(SharedSettings.of(entry))
                .addAllOtherSecretNodeIds(replies.entrySet().stream()
                        .filter(reply ->
                                reply.getValue().join().getDifferingList().contains(entry.name()))
                        .map(Map.Entry::getKey)
                        .toList())
                .build();
    }

    @Override
    public void compareSecrets(CompareSecretsRequest request, StreamObserver<CompareSecretsReply> observer) {
        byte[] nonce = request.getNonce()
                .substring(0, Math.min(NONCE_BYTES, request.getNonce().size()))
                .toByteArray();
        CompareSecretsReply.Builder reply = CompareSecretsReply.newBuilder();
        for (RadiusClient entry : clients.get().all()) {
            ByteString theirs = request.getProofsMap().get(entry.name());
            if (theirs != null && !MessageDigest.isEqual(theirs.toByteArray(), proof(entry, nonce))) {
                reply.addDiffering(entry.name());
            }
        }
        observer.onNext(reply.build());
        observer.onCompleted();
    }

    /** Chains the HMACs of all secrets. */
    static byte[] proof(RadiusClient entry, byte[] nonce) {
        SecretTable table = entry.overrides().bySource();
        byte[] proof = extend(nonce, "", entry.secret());
        proof = extend(proof, "sources", table == null ? null : table.digest());
        proof = extend(proof, "upstream", entry.overrides().upstream());
        return extend(proof, "disconnect", entry.overrides().disconnect());
    }

    private static byte[] extend(byte[] proof, String purpose, @Nullable SharedSecret secret) {
        if (secret == null) {
            return proof;
        }
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.bytes(), ALGORITHM));
            mac.update(purpose.getBytes(StandardCharsets.UTF_8));
            return mac.doFinal(proof);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every JVM has " + ALGORITHM, e);
        }
    }
}
