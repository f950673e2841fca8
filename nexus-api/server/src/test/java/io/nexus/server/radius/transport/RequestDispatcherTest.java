package io.nexus.server.radius.transport;

import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_ACCEPT;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_CHALLENGE;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_REJECT;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCESS_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCOUNTING_REQUEST;
import static io.nexus.server.radius.transport.codec.RadiusMessage.ACCOUNTING_RESPONSE;
import static io.nexus.server.radius.transport.codec.RadiusMessage.STATUS_SERVER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.metrics.Meters;
import io.nexus.server.config.ClientsFiles;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClientEntries;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.transport.FakeNetwork.Datagram;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers the way of a request from the gate to its response, with a simulated AAA server, cluster and clock. */
final class RequestDispatcherTest {
    private static final byte[] SECRET = "a secret".getBytes(UTF_8);
    private static final InetSocketAddress BNG = new InetSocketAddress("192.0.2.1", 5_000);
    private static final InetSocketAddress FIRST = new InetSocketAddress("198.51.100.1", 1812);
    private static final InetSocketAddress SECOND = new InetSocketAddress("198.51.100.2", 1812);
    private static final Attribute USER = Attribute.text(Attribute.USER_NAME, "ann");
    private static final Attribute EAP = Attribute.text(Attribute.EAP_MESSAGE, "eap");
    private static final Attribute ADDRESS = Attribute.integer(Attribute.FRAMED_IP_ADDRESS, 0x0a000002);

    private final PacketSigner signer = new PacketSigner(SECRET);
    private final FakeNetwork network = new FakeNetwork();
    private final List<DropCause> drops = new ArrayList<>();
    private final List<CompletableFuture<Void>> decisions = new ArrayList<>();
    private final List<ClientPacket> decided = new ArrayList<>();
    private final List<String> refusedLogins = new ArrayList<>();
    private RadiusClients clients = clients(RadiusClient.Mode.PROXY, false);
    private boolean canServe = true;
    private int replicaChecks;
    private int droppedUpdates;
    /** If positive, a decision takes this much of the endpoint's thread, and the cluster is infinitely fast. */
    private Duration decisionCost = Duration.ZERO;

    private final PacketMonitor monitor = new PacketMonitor(new Meters(), new PacketMonitor.Listener() {
        @Override
        public void dropped(DropCause cause, InetSocketAddress sender) {
            drops.add(cause);
        }
    });
    private final RequestGate gate = new RequestGate(() -> clients, monitor, InstantSource.system(), network::nanos);
    private final RequestDispatcher dispatcher =
            new RequestDispatcher(network, new Cluster(), monitor, () -> canServe, network.clock());
    private final FakeNetwork.FakeSocket auth = listen(ACCESS_REQUEST);
    private final FakeNetwork.FakeSocket accounting = listen(ACCOUNTING_REQUEST);

    private final class Cluster implements RadiusDecisions {
        @Override
        public void onReportDropped() {
            droppedUpdates++;
        }

        @Override
        public CompletableFuture<Boolean> mayAcknowledgeUncommitted(ClientPacket request) {
            replicaChecks++;
            return CompletableFuture.completedFuture(request.isInterimUpdate());
        }

        @Override
        public void onUpstreamReject(ClientPacket request, RadiusMessage reject) {
            refusedLogins.add("reject");
        }

        @Override
        public void onLoginDropped(ClientPacket request, DropCause cause) {
            refusedLogins.add(cause.label());
        }

        @Override
        public CompletableFuture<RadiusMessage> login(ClientPacket request, RadiusMessage accept) {
            List<Attribute> attributes = new ArrayList<>(accept.attributes());
            attributes.add(ADDRESS);
            return account(request).thenApply(decided -> accept.with(attributes));
        }

        @Override
        public CompletableFuture<?> account(ClientPacket request) {
            if (!decisionCost.isZero()) {
                network.advance(decisionCost);
                return CompletableFuture.completedFuture(null);
            }
            decided.add(request);
            decisions.add(new CompletableFuture<>());
            return decisions.get(decisions.size() - 1);
        }
    }

    @Test
    void login_keepsItsAuthenticatorAndAttributes_andGetsTheDecision() {
        Attribute unknown = new Attribute(250, new byte[0]);
        Attribute state = Attribute.text(Attribute.PROXY_STATE, "one");
        RadiusMessage request = login(7, 1, USER, unknown, state);
        Datagram forwarded = only(send(request));

        assertThat(forwarded.to()).isEqualTo(FIRST);
        assertThat(forwarded.message().authenticator()).isEqualTo(request.authenticator());
        assertThat(signer.verifyRequest(forwarded.message())).isEqualTo(PacketSigner.Verdict.SIGNED);
        assertThat(afterSignature(forwarded))
                .containsExactly(USER, unknown, state, Attribute.integer(Attribute.NAS_IP_ADDRESS, 0xc0000201));

        assertThat(answer(forwarded, ACCESS_ACCEPT, unknown)).isEmpty();
        Datagram response = only(decide(0));
        assertThat(response.to()).isEqualTo(BNG);
        assertThat(response.message().identifier()).isEqualTo(7);
        assertThat(signer.verifyResponse(response.message(), request.authenticator()))
                .isEqualTo(PacketSigner.Verdict.SIGNED);
        assertThat(afterSignature(response)).containsExactly(unknown, state, ADDRESS);
    }

    @Test
    void deferredUpdate_reachesBillingAtOnce_andTheClusterAfterItsCycleOrBeforeAnUrgentRequest() {
        startDeferring();
        assertThat(answer(only(send(update(3))), ACCOUNTING_RESPONSE)).isEmpty();
        assertThat(decisions).hasSize(3);

        send(report(4));
        assertThat(only(decide(3)).message().identifier()).isEqualTo(3);

        send(update(5));
        assertThat(decisions).hasSize(5);
        network.advance(Duration.ofMillis(200));
        network.take();
        assertThat(decisions).hasSize(6);
    }

    @Test
    void deferredCopy_isCommitted_althoughItsSenderReusesTheIdentifier() {
        clients = clients(RadiusClient.Mode.SHADOW, false);
        startDeferring();
        send(update(3));
        assertThat(decisions).hasSize(3);

        send(report(3));

        assertThat(decisions).hasSize(5);
        assertThat(decide(3)).isEmpty();
        assertThat(decide(4)).hasSize(1);
        assertThat(droppedUpdates).isZero();
        assertThat(drops).isEmpty();
    }

    @Test
    void deferral_doesNotDelayTheResponseWithoutAQuorum() {
        startDeferring();
        answer(only(send(update(3))), ACCOUNTING_RESPONSE);

        network.advance(Duration.ofMillis(700));
        dispatcher.tick();

        assertThat(network.take())
                .filteredOn(datagram -> datagram.to().equals(BNG))
                .extracting(datagram -> datagram.message().identifier())
                .containsExactly(3);
        assertThat(decisions).hasSize(4);
    }

    /** Sends three reports in one cycle, so that the next cycle defers its reports. */
    private void startDeferring() {
        for (int i = 0; i < 3; i++) {
            send(update(i));
        }
        network.advance(Duration.ofMillis(200));
    }

    @Test
    void changedSecrets_disturbNoOtherBng_andNoPendingRequest(@TempDir Path dir) throws IOException {
        InetSocketAddress other = new InetSocketAddress("192.0.2.2", 5_000);
        clients = ownSecrets(dir, "192.0.2.1 old\n192.0.2.2 other", "a secret");
        for (int i = 0; i < 200; i++) {
            auth.deliver(BNG, signer("old").signRequest(login(i, i)));
            auth.deliver(other, signer("other").signRequest(login(i, i)));
        }
        List<Datagram> pending = network.take();
        clients = ownSecrets(dir, "192.0.2.1 new\n192.0.2.2 other", "new upstream");

        assertThat(pending).hasSize(400);
        auth.deliver(other, signer("other").signRequest(login(0, 0)));
        assertThat(only(network.take()).bytes()).isEqualTo(pending.get(1).bytes());
        for (int i = 0; i < pending.size(); i++) {
            answer(pending.get(i), ACCESS_ACCEPT);
            Datagram response = only(decide(i));
            assertThat(signer(response.to().equals(BNG) ? "old" : "other")
                            .verifyResponse(
                                    response.message(), login(i / 2, i / 2).authenticator()))
                    .isEqualTo(PacketSigner.Verdict.SIGNED);
        }
        auth.deliver(BNG, signer("new").signRequest(login(200, 200)));
        auth.deliver(other, signer("other").signRequest(login(200, 200)));
        assertThat(network.take())
                .extracting(sent -> signer("new upstream").verifyRequest(sent.message()))
                .containsExactly(PacketSigner.Verdict.SIGNED, PacketSigner.Verdict.SIGNED);
        assertThat(drops).isEmpty();

        for (String wrong : List.of("old", "other", "new upstream")) {
            auth.deliver(BNG, signer(wrong).signRequest(login(201, 201)));
        }
        auth.deliver(new InetSocketAddress("192.0.2.3", 5_000), signer("new").signRequest(login(1, 1)));
        assertThat(network.take()).isEmpty();
        assertThat(drops)
                .containsExactly(
                        DropCause.WRONG_SIGNATURE,
                        DropCause.WRONG_SIGNATURE,
                        DropCause.WRONG_SIGNATURE,
                        DropCause.UNKNOWN_SOURCE);
    }

    @Test
    void repeatedAuthenticator_repeatsNoUpstreamKeyStream(@TempDir Path dir) throws IOException {
        clients = ownSecrets(dir, "192.0.2.1 own", "a secret");
        Attribute password = new Attribute(Attribute.USER_PASSWORD, new byte[16]);
        auth.deliver(BNG, signer("own").signRequest(login(1, 7, password)));
        auth.deliver(BNG, signer("own").signRequest(login(2, 7, password)));

        assertThat(network.take())
                .map(sent -> sent.message().first(Attribute.USER_PASSWORD))
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void chapLogin_getsAChallenge_onlyIfItLosesTheAuthenticatorThatWasItsChallenge(@TempDir Path dir)
            throws IOException {
        clients = ownSecrets(dir, "192.0.2.1 own\n192.0.2.2 \"a secret\"", "a secret");
        Attribute password = new Attribute(Attribute.CHAP_PASSWORD, new byte[17]);
        Attribute challenge = Attribute.text(Attribute.CHAP_CHALLENGE, "challenge");
        RadiusMessage request = login(1, 1, password);
        auth.deliver(BNG, signer("own").signRequest(request));
        auth.deliver(BNG, signer("own").signRequest(login(2, 2, password, challenge)));
        auth.deliver(new InetSocketAddress("192.0.2.2", 5_000), signer.signRequest(request));

        List<Datagram> sent = network.take();
        assertThat(sent)
                .map(each -> each.message().all(Attribute.CHAP_CHALLENGE))
                .isEqualTo(List.of(
                        List.of(new Attribute(Attribute.CHAP_CHALLENGE, request.authenticator())),
                        List.of(challenge),
                        List.of()));
        assertThat(sent.get(2).message().authenticator()).isEqualTo(request.authenticator());
    }

    @Test
    void hiddenAttributeOfAnImpossibleLength_dropsItsPacket(@TempDir Path dir) throws IOException {
        clients = ownSecrets(dir, "192.0.2.1 own", "a secret");
        auth.deliver(BNG, signer("own").signRequest(login(1, 1, Attribute.text(Attribute.USER_PASSWORD, "short"))));
        auth.deliver(BNG, signer("own").signRequest(login(2, 2)));

        assertThat(answer(only(network.take()), ACCESS_ACCEPT, Attribute.text(69, "short")))
                .isEmpty();
        assertThat(decisions).isEmpty();
        assertThat(drops).containsExactly(DropCause.MALFORMED, DropCause.UPSTREAM_INVALID);
    }

    @Test
    void statusProbe_hasTheUpstreamSecret(@TempDir Path dir) throws IOException {
        clients = ownSecrets(dir, "192.0.2.1 own", "a secret");
        auth.deliver(BNG, signer("own").signRequest(login(1, 1)));
        pass(5);

        assertThat(signer.verifyRequest(lastProbe().message())).isEqualTo(PacketSigner.Verdict.SIGNED);
    }

    @Test
    void entryWithoutAResolvedUpstream_dropsLogins_andAcknowledgesNoReport() {
        clients = new RadiusClients(List.of(clients.all().get(0).withUpstreams(List.of())));

        assertThat(send(login(1, 1))).isEmpty();
        assertThat(send(new RadiusMessage(ACCOUNTING_REQUEST, 2, List.of(USER))))
                .isEmpty();
        assertThat(decide(0)).isEmpty();
        assertThat(drops).containsExactly(DropCause.SEND_FAILED, DropCause.SEND_FAILED);
    }

    @Test
    void rejectAndChallenge_needNoDecision() {
        for (int code : List.of(ACCESS_REJECT, ACCESS_CHALLENGE)) {
            assertThat(only(answer(only(send(login(code, 1))), code)).message().code())
                    .isEqualTo(code);
        }
        assertThat(decisions).isEmpty();
    }

    @Test
    void loginsThatEndWithoutADecision_areReportedAsRefused() {
        answer(only(send(login(1, 1))), ACCESS_REJECT);
        answer(only(send(login(2, 1))), ACCESS_CHALLENGE);
        answer(only(send(login(3, 1))), ACCESS_ACCEPT);
        failDecision(0);
        send(login(4, 1));
        send(report(5));
        pass(31);

        assertThat(refusedLogins).containsExactly("reject", "upstream_timeout");
    }

    @Test
    void retransmission_repeatsOnlyTheUnfinishedStep() {
        RadiusMessage request = login(1, 1);
        Datagram forwarded = only(send(request));
        Datagram repeated = only(send(request));
        assertThat(repeated.from()).isSameAs(forwarded.from());
        assertThat(repeated.bytes()).isEqualTo(forwarded.bytes());

        answer(forwarded, ACCESS_ACCEPT);
        answer(repeated, ACCESS_ACCEPT);
        assertThat(send(request)).isEmpty();
        assertThat(decisions).hasSize(1);

        assertThat(failDecision(0)).isEmpty();
        assertThat(send(request)).isEmpty();
        byte[] response = only(decide(1)).bytes();
        assertThat(only(send(request)).bytes()).isEqualTo(response);
        assertThat(drops).containsExactly(DropCause.UNAVAILABLE);

        pass(15);
        assertThat(only(send(request)).to()).isEqualTo(FIRST);
    }

    @Test
    void otherAuthenticator_replacesTheRequest_butAnInvalidPacketDoesNot() {
        answer(only(send(login(1, 1))), ACCESS_ACCEPT);
        Datagram second = only(send(login(1, 2)));
        assertThat(decide(0)).isEmpty();

        auth.deliver(BNG, new PacketSigner(new byte[] {1}).signRequest(login(1, 3)));
        assertThat(only(answer(second, ACCESS_REJECT)).to()).isEqualTo(BNG);
    }

    @Test
    void accounting_isAcknowledgedOnlyWhenBothHaveIt() {
        Datagram forwarded = only(send(report(1)));
        assertThat(signer.verifyRequest(forwarded.message())).isEqualTo(PacketSigner.Verdict.SIGNED);
        assertThat(decide(0)).isEmpty();
        assertThat(only(send(report(1))).bytes()).isEqualTo(forwarded.bytes());
        assertThat(only(answer(forwarded, ACCOUNTING_RESPONSE)).to()).isEqualTo(BNG);

        canServe = false;
        assertThat(answer(only(send(report(2))), ACCOUNTING_RESPONSE)).isEmpty();
        assertThat(failDecision(1)).isEmpty();
        assertThat(send(report(2))).isEmpty();
        assertThat(only(decide(2)).message().code()).isEqualTo(ACCOUNTING_RESPONSE);
    }

    @Test
    void dispensableReport_isAcknowledgedOnceItsCommitIsLateOrFails_butNeverBeforeBilling() {
        assertThat(answer(only(send(update(1))), ACCOUNTING_RESPONSE)).isEmpty();
        pass(0);
        assertThat(decide(0)).hasSize(1);
        assertThat(replicaChecks).isZero();

        answer(only(send(update(2))), ACCOUNTING_RESPONSE);
        answer(only(send(report(3))), ACCOUNTING_RESPONSE);
        pass(1);
        assertThat(only(network.take()).message().identifier()).isEqualTo(2);
        assertThat(decide(1)).isEmpty();

        Datagram forwarded = only(send(update(4)));
        assertThat(failDecision(3)).isEmpty();
        assertThat(only(answer(forwarded, ACCOUNTING_RESPONSE)).to()).isEqualTo(BNG);
    }

    @Test
    void rateLimitedReport_isNotAcknowledged() {
        answer(only(send(update(1))), ACCOUNTING_RESPONSE);
        decisions
                .get(0)
                .completeExceptionally(
                        Problem.of(Reason.RATE_LIMITED, "Too many.").exception());
        assertThat(network.take()).isEmpty();
        pass(1);
        assertThat(network.take()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void interimUpdateBehindABacklog_isAcknowledged_andCommittedLaterWithAMajority(boolean hasMajority) {
        clients = clients(RadiusClient.Mode.SHADOW, false);
        int backlog = RequestDispatcher.DECISIONS_MAX + 1;
        sendReports(0, backlog);
        pass(2);
        canServe = hasMajority;

        accounting.deliver(BNG, signer.signRequest(update(1)));
        pass(1);
        assertThat(only(network.take()).to()).isEqualTo(BNG);
        decide(0);
        decide(1);
        assertThat(decisions).hasSize(hasMajority ? backlog + 1 : backlog);
        assertThat(droppedUpdates).isEqualTo(hasMajority ? 0 : 1);
    }

    @Test
    void interimUpdateBehindAFullQueue_isAcknowledged_andAnnouncedAsDropped() {
        acknowledgeUpdateBehind(RequestDispatcher.DECISIONS_MAX + RequestDispatcher.PENDING_MAX / 2);

        assertThat(droppedUpdates).isOne();
    }

    @Test
    void acknowledgedUpdateThatExpiresInTheQueue_isAnnouncedAsDropped() {
        acknowledgeUpdateBehind(RequestDispatcher.DECISIONS_MAX);
        assertThat(droppedUpdates).isZero();

        pass(30);
        decide(0);

        assertThat(droppedUpdates).isOne();
    }

    @Test
    void acknowledgedUpdateThatMeetsARateLimit_isAnnouncedAsDropped() {
        acknowledgeUpdateBehind(0);

        decisions
                .get(0)
                .completeExceptionally(
                        Problem.of(Reason.RATE_LIMITED, "Too many.").exception());

        assertThat(network.take()).isEmpty();
        assertThat(droppedUpdates).isOne();
    }

    @Test
    void acknowledgedBacklog_delaysNoOtherUser_andKeepsEachUsersOrder() {
        clients = clients(RadiusClient.Mode.SHADOW, false);
        int backlog = 2_000;
        for (int i = 0; i < backlog; i++) {
            sendStatus(
                    i, 3, Attribute.text(i % 100 == 0 ? Attribute.ACCT_SESSION_ID : Attribute.USER_NAME, "user" + i));
        }
        network.take();
        pass(2);
        assertThat(network.take()).hasSize(backlog);
        decide(0);
        decide(1);

        Attribute lastUser = Attribute.text(Attribute.USER_NAME, "user" + (backlog - 1));
        sendStatus(backlog, 2, lastUser);
        sendStatus(backlog + 1, 7, USER);
        for (int i = 2; i < decisions.size(); i++) {
            decide(i);
        }

        assertThat(drops).isEmpty();
        assertThat(decided.subList(0, RequestDispatcher.DECISIONS_MAX + 5))
                .filteredOn(packet -> lastUser.equals(packet.message().first(Attribute.USER_NAME)))
                .extracting(ClientPacket::isInterimUpdate)
                .containsExactly(true, false);
        assertThat(decided).hasSize(backlog + 2).last().matches(ClientPacket::isAccountingOnOrOff);
    }

    private void sendStatus(int number, int statusType, Attribute attribute) {
        List<Attribute> attributes = List.of(Attribute.integer(Attribute.ACCT_STATUS_TYPE, statusType), attribute);
        accounting.deliver(
                new InetSocketAddress(BNG.getAddress(), 10_000 + number),
                signer.signRequest(new RadiusMessage(ACCOUNTING_REQUEST, 1, attributes)));
    }

    private void acknowledgeUpdateBehind(int backlog) {
        clients = clients(RadiusClient.Mode.SHADOW, false);
        sendReports(0, backlog);
        pass(2);
        accounting.deliver(BNG, signer.signRequest(update(1)));
        pass(1);
        assertThat(only(network.take()).to()).isEqualTo(BNG);
    }

    @Test
    void shadowMode_forwardsNothing_andDropsLogins() {
        clients = clients(RadiusClient.Mode.SHADOW, false);
        assertThat(send(login(1, 1))).isEmpty();
        assertThat(drops).containsExactly(DropCause.SHADOW_MODE);
        assertThat(send(report(1))).isEmpty();
        assertThat(only(decide(0)).to()).isEqualTo(BNG);
    }

    @Test
    void invalidRequests_areDroppedByCause() {
        byte[] valid = signer.signRequest(login(1, 1));
        auth.deliver(new InetSocketAddress("203.0.113.1", 1), valid);
        auth.deliver(BNG, new byte[19]);
        accounting.deliver(BNG, valid);
        auth.deliver(BNG, new PacketSigner(new byte[] {1}).signRequest(login(1, 1)));
        accounting.deliver(BNG, new PacketSigner(new byte[] {1}).signRequest(report(1)));
        auth.deliver(BNG, login(1, 1).encode());
        Attribute[] filler = new Attribute[16];
        Arrays.setAll(filler, i -> new Attribute(250, new byte[i == 0 ? 230 : 253]));
        send(login(1, 1, filler));

        assertThat(network.take()).isEmpty();
        assertThat(drops)
                .containsExactly(
                        DropCause.UNKNOWN_SOURCE,
                        DropCause.MALFORMED,
                        DropCause.WRONG_PORT,
                        DropCause.WRONG_SECRET,
                        DropCause.WRONG_SECRET,
                        DropCause.UNSIGNED,
                        DropCause.TOO_LARGE);
    }

    @Test
    void wrongAuthenticator_blamesTheSecret_unlessTheSourceHasRecentlyProvedIt(@TempDir Path dir) throws IOException {
        clients = clients(RadiusClient.Mode.PROXY, true);
        auth.deliver(BNG, login(1, 1).encode());
        assertThat(causeOfWrongAuthenticator(BNG)).isEqualTo(DropCause.WRONG_SECRET);

        send(report(2));
        assertThat(causeOfWrongAuthenticator(BNG)).isEqualTo(DropCause.WRONG_SIGNATURE);
        assertThat(causeOfWrongAuthenticator(new InetSocketAddress("192.0.2.2", 5_000)))
                .isEqualTo(DropCause.WRONG_SECRET);
        pass(600);
        assertThat(causeOfWrongAuthenticator(BNG)).isEqualTo(DropCause.WRONG_SECRET);

        send(report(3));
        clients = ownSecrets(dir, "192.0.2.1 changed", "a secret");
        assertThat(causeOfWrongAuthenticator(BNG)).isEqualTo(DropCause.WRONG_SECRET);
    }

    private DropCause causeOfWrongAuthenticator(InetSocketAddress source) {
        drops.clear();
        auth.deliver(source, signer("wrong").signRequest(login(9, 9)));
        return drops.get(0);
    }

    @Test
    void unsignedClients_mustStillSignEapStatusServerAndProxyState() {
        clients = clients(RadiusClient.Mode.PROXY, true);
        auth.deliver(BNG, login(1, 1, EAP).encode());
        auth.deliver(
                BNG, login(2, 1, Attribute.text(Attribute.PROXY_STATE, "x")).encode());
        auth.deliver(BNG, new RadiusMessage(STATUS_SERVER, 3, List.of()).encode());
        assertThat(drops).containsExactly(DropCause.UNSIGNED, DropCause.UNSIGNED, DropCause.UNSIGNED);

        auth.deliver(BNG, login(4, 1).encode());
        assertThat(only(network.take()).to()).isEqualTo(FIRST);
    }

    @Test
    void invalidResponses_leaveTheRequestPending() throws NoSuchAlgorithmException {
        Datagram forwarded = only(send(login(1, 1)));
        RadiusMessage accept =
                new RadiusMessage(ACCESS_ACCEPT, forwarded.message().identifier(), List.of());
        forwarded.answer(new PacketSigner(new byte[] {1})
                .signResponse(accept, forwarded.message().authenticator()));
        answer(forwarded, ACCOUNTING_RESPONSE);
        forwarded.answer(unsignedAccept(forwarded));
        assertThat(drops)
                .containsExactly(DropCause.UPSTREAM_INVALID, DropCause.UPSTREAM_INVALID, DropCause.UPSTREAM_UNSIGNED);
        assertThat(decisions).isEmpty();
        assertThat(answer(forwarded, ACCESS_REJECT)).hasSize(1);

        clients = clients(RadiusClient.Mode.PROXY, true);
        forwarded = only(send(login(2, 2)));
        forwarded.answer(unsignedAccept(forwarded, EAP));
        forwarded.answer(unsignedAccept(forwarded, Attribute.text(Attribute.PROXY_STATE, "never sent")));
        assertThat(decisions).isEmpty();
        forwarded.answer(unsignedAccept(forwarded));
        assertThat(decisions).hasSize(1);
    }

    @Test
    void nodeWithoutAMajority_ignoresStatusServerAndNewEapExchanges() {
        RadiusMessage status = new RadiusMessage(STATUS_SERVER, 1, List.of());
        assertThat(only(send(status)).message().code()).isEqualTo(ACCESS_ACCEPT);
        accounting.deliver(BNG, signer.signRequest(status));
        assertThat(only(network.take()).message().code()).isEqualTo(ACCOUNTING_RESPONSE);

        canServe = false;
        assertThat(send(status)).isEmpty();
        assertThat(send(login(2, 2, EAP))).isEmpty();
    }

    @Test
    void silentUpstream_isSkippedForThirtySeconds_andNoRequestIsRepeatedUnprompted() {
        send(login(1, 1));
        pass(5);
        assertThat(network.take()).isEmpty();
        assertThat(dispatcher.upstreamPorts().get(FIRST).isSilent()).isTrue();
        Datagram repeated = only(send(login(1, 1)));
        assertThat(repeated.to()).isEqualTo(SECOND);
        answer(repeated, ACCESS_REJECT);

        pass(24);
        assertThat(only(send(login(2, 2))).to()).isEqualTo(SECOND);
        pass(1);
        assertThat(only(send(login(3, 3))).to()).isEqualTo(FIRST);

        pass(10);
        assertThat(List.of(only(send(login(4, 4))).to(), only(send(login(5, 5))).to()))
                .containsExactly(SECOND, FIRST);
        pass(600);
        assertThat(drops).containsOnly(DropCause.UPSTREAM_TIMEOUT).hasSize(4);
        assertThat(dispatcher.pendingRequests()).isZero();
        assertThat(network.openSockets).as("the sockets of the probes").isEqualTo(4);
    }

    @Test
    void deadUpstream_costsOneRetransmissionInThirtySeconds_untilItResponds() {
        send(login(1, 1));
        pass(35);
        assertThat(only(send(login(2, 2))).to()).isEqualTo(FIRST);
        for (int request : List.of(3, 2)) {
            Datagram forwarded = only(send(login(request, request)));
            assertThat(forwarded.to()).isEqualTo(SECOND);
            answer(forwarded, ACCESS_REJECT);
        }

        pass(30);
        answer(only(send(login(4, 4))), ACCESS_REJECT);
        assertThat(only(send(login(5, 5))).to()).isEqualTo(FIRST);
    }

    @Test
    void closedPort_passesItsRequestsOnAtOnce_whileAnotherServerIsLive() {
        only(send(login(1, 1))).from().onClosedPort.run();
        Datagram redirected = only(network.take());
        assertThat(redirected.to()).isEqualTo(SECOND);
        assertThat(only(send(login(2, 2))).to()).isEqualTo(SECOND);

        redirected.from().onClosedPort.run();
        assertThat(network.take()).isEmpty();
    }

    @Test
    void answeredProbe_revivesAServer_unlessItAnswersNothingElse() {
        send(login(1, 1));
        pass(5);
        pass(1);
        Datagram probe = lastProbe();
        assertThat(signer.verifyRequest(probe.message())).isEqualTo(PacketSigner.Verdict.SIGNED);
        probe.answer(new RadiusMessage(ACCESS_ACCEPT, probe.message().identifier(), List.of()).encode());
        assertThat(dispatcher.upstreamPorts().get(FIRST).isSilent()).isTrue();

        answer(probe, ACCESS_ACCEPT);
        assertThat(only(send(login(2, 2))).to()).isEqualTo(FIRST);
        pass(29);
        answer(lastProbe(), ACCESS_ACCEPT);
        assertThat(only(send(login(3, 3))).to()).isEqualTo(SECOND);
    }

    @Test
    void pendingRequests_getDistinctIdentifiers_upToTheLimit() {
        List<Datagram> forwarded = sendMany(RequestDispatcher.PENDING_MAX + 1);
        assertThat(forwarded.stream()
                        .map(datagram ->
                                List.of(datagram.from(), datagram.message().identifier()))
                        .distinct()
                        .count())
                .isEqualTo(RequestDispatcher.PENDING_MAX);
        assertThat(drops).containsExactly(DropCause.OVERLOADED);

        pass(10);
        assertThat(send(login(1, 1))).hasSize(1);
    }

    @Test
    void overload_dropsNewLoginsFirst_andCompletesTheAdmittedOnes() {
        int admitted = RequestDispatcher.DECISIONS_MAX + 10;
        sendMany(admitted).forEach(forwarded -> answer(forwarded, ACCESS_ACCEPT));
        assertThat(decisions).hasSize(RequestDispatcher.DECISIONS_MAX);

        pass(1);
        assertThat(send(login(1, 1))).isEmpty();
        assertThat(drops).containsExactly(DropCause.OVERLOADED);
        assertThat(send(login(2, 2, Attribute.text(Attribute.STATE, "eap step"))))
                .hasSize(1);
        assertThat(send(report(3))).hasSize(1);

        for (int i = 0; i < admitted; i++) {
            assertThat(only(decide(i)).message().code()).isEqualTo(ACCESS_ACCEPT);
        }
        assertThat(send(login(1, 1))).hasSize(1);
    }

    @Test
    void backlogWithoutAMajority_keepsNoReportFromBilling() {
        int backlog = RequestDispatcher.DECISIONS_MAX + 1;
        sendMany(backlog).forEach(forwarded -> answer(forwarded, ACCESS_ACCEPT));
        pass(2);
        assertThat(send(report(1))).isEmpty();

        canServe = false;
        assertThat(answer(only(send(report(1))), ACCOUNTING_RESPONSE)).isEmpty();
        assertThat(drops).containsExactly(DropCause.OVERLOADED, DropCause.UNAVAILABLE);

        canServe = true;
        for (int i = 0; i < backlog; i++) {
            decide(i);
        }
        assertThat(decisions).hasSize(backlog);
        assertThat(send(report(1))).isEmpty();
        assertThat(only(decide(backlog)).message().code()).isEqualTo(ACCOUNTING_RESPONSE);
    }

    @Test
    void reportsForASilentBillingServer_giveWayToLoginsAndRenewals() {
        for (int i = 0; i < RequestDispatcher.PENDING_MAX; i++) {
            accounting.deliver(
                    new InetSocketAddress(BNG.getAddress(), 10_000 + i / 256), signer.signRequest(report(i)));
            decide(i);
        }
        pass(5);

        assertThat(only(send(login(1, 1))).to()).isEqualTo(FIRST);
        send(report(1));
        assertThat(decisions).hasSize(RequestDispatcher.PENDING_MAX + 1);
        assertThat(drops).containsOnly(DropCause.UPSTREAM_TIMEOUT);
    }

    /** The thread can serve 500 logins a second. Retransmissions turn a threefold overload into a twelvefold one. */
    @ParameterizedTest
    @ValueSource(ints = {1_500, 6_000})
    void overloadOfTheThread_answersAtItsCapacityBeforeTheBngGivesUp(int perSecond) {
        decisionCost = Duration.ofMillis(2);
        long second = Duration.ofSeconds(1).toNanos();
        long spacing = second / perSecond;
        int read = 0;
        int answeredInTime = 0;
        long nextTick = 0;
        while (network.nanos() < 10 * second) {
            // The logins that have arrived and are not read yet wait in the socket's buffer.
            for (int i = 0; i < UdpLoop.DATAGRAMS_PER_TURN && read * spacing <= network.nanos(); i++, read++) {
                auth.read(new InetSocketAddress(BNG.getAddress(), read / 256), signer.signRequest(login(read, read)));
            }
            for (Datagram sent : network.endTurn()) {
                RadiusMessage message = sent.message();
                if (sent.to().equals(FIRST)) {
                    sent.from()
                            .read(
                                    FIRST,
                                    signer.signResponse(
                                            new RadiusMessage(ACCESS_ACCEPT, message.identifier(), List.of()),
                                            message.authenticator()));
                } else if (network.nanos() - (sent.to().getPort() * 256L + message.identifier()) * spacing < 3 * second
                        && network.nanos() > 7 * second) {
                    answeredInTime++;
                }
            }
            network.advance(Duration.ofMillis(1));
            if (network.nanos() >= nextTick) {
                dispatcher.tick();
                nextTick = network.nanos() + second / 10;
            }
        }
        assertThat(answeredInTime).as("logins in the last three seconds").isGreaterThan(1_200);
        assertThat(refusedLogins).isNotEmpty().hasSizeLessThanOrEqualTo(500);

        network.take();
        pass(1);
        pass(1);
        assertThat(sendMany(1_000)).as("a burst after the overload").hasSize(1_000);
    }

    @Test
    void shedding_sparesRetransmissionsAndEapExchanges() {
        answer(only(send(login(1, 1))), ACCESS_ACCEPT);
        decide(0);
        send(login(2, 2));
        sendMany(RequestDispatcher.DECISIONS_MAX + 1).forEach(forwarded -> answer(forwarded, ACCESS_ACCEPT));
        pass(1);
        for (int i = 10; i < 30; i++) {
            assertThat(send(login(i, i))).isEmpty();
        }
        assertThat(drops).hasSize(20).containsOnly(DropCause.OVERLOADED);

        assertThat(only(send(login(1, 1))).to()).isEqualTo(BNG);
        assertThat(only(send(login(2, 2))).to()).isEqualTo(FIRST);
        assertThat(only(send(login(3, 3, EAP, Attribute.text(Attribute.STATE, "step 2"))))
                        .to())
                .isEqualTo(FIRST);
    }

    @Test
    void shedding_admitsLoginsBehindAShortDelayOfManyReports() {
        int outstanding = RequestDispatcher.DECISIONS_MAX + 100;
        sendReports(0, outstanding);
        pass(1);
        assertThat(send(login(1, 1))).isEmpty();
        pass(0);

        for (int i = 0; i < 100; i++) {
            decide(i);
        }
        sendReports(outstanding, outstanding + 100);

        assertThat(only(send(login(2, 2))).to()).isEqualTo(FIRST);
    }

    private void sendReports(int from, int to) {
        for (int i = from; i < to; i++) {
            accounting.deliver(
                    new InetSocketAddress(BNG.getAddress(), 10_000 + i / 256), signer.signRequest(report(i)));
        }
        network.take();
    }

    private List<Datagram> sendMany(int logins) {
        for (int i = 0; i < logins; i++) {
            auth.deliver(new InetSocketAddress(BNG.getAddress(), 10_000 + i / 256), signer.signRequest(login(i, i)));
        }
        return network.take();
    }

    private List<Datagram> send(RadiusMessage request) {
        (request.code() == ACCOUNTING_REQUEST ? accounting : auth).deliver(BNG, signer.signRequest(request));
        return network.take();
    }

    private List<Datagram> answer(Datagram forwarded, int code, Attribute... attributes) {
        RadiusMessage request = forwarded.message();
        forwarded.answer(signer.signResponse(
                new RadiusMessage(code, request.identifier(), List.of(attributes)), request.authenticator()));
        return network.take();
    }

    private static byte[] unsignedAccept(Datagram forwarded, Attribute... attributes) throws NoSuchAlgorithmException {
        RadiusMessage request = forwarded.message();
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        md5.update(new RadiusMessage(ACCESS_ACCEPT, request.identifier(), request.authenticator(), List.of(attributes))
                .encode());
        return new RadiusMessage(ACCESS_ACCEPT, request.identifier(), md5.digest(SECRET), List.of(attributes)).encode();
    }

    private List<Datagram> decide(int index) {
        decisions.get(index).complete(null);
        return network.take();
    }

    private List<Datagram> failDecision(int index) {
        decisions
                .get(index)
                .completeExceptionally(
                        Problem.of(Reason.NO_LEADER, "No leader.").exception());
        return network.take();
    }

    private void pass(int seconds) {
        network.advance(Duration.ofSeconds(seconds));
        dispatcher.tick();
        dispatcher.upstreamPorts().check(clients);
    }

    private Datagram lastProbe() {
        return network.probes.stream()
                .filter(probe -> probe.to().equals(FIRST))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private static Datagram only(List<Datagram> datagrams) {
        assertThat(datagrams).hasSize(1);
        return datagrams.get(0);
    }

    private static List<Attribute> afterSignature(Datagram datagram) {
        List<Attribute> attributes = datagram.message().attributes();
        assertThat(attributes.get(0).type()).isEqualTo(Attribute.MESSAGE_AUTHENTICATOR);
        return attributes.subList(1, attributes.size());
    }

    private static RadiusMessage login(int identifier, int nonce, Attribute... attributes) {
        return new RadiusMessage(
                ACCESS_REQUEST,
                identifier,
                ByteBuffer.allocate(16).putInt(nonce).array(),
                List.of(attributes));
    }

    private static RadiusMessage update(int identifier) {
        return new RadiusMessage(
                ACCOUNTING_REQUEST, identifier, List.of(USER, Attribute.integer(Attribute.ACCT_STATUS_TYPE, 3)));
    }

    private static RadiusMessage report(int identifier) {
        return new RadiusMessage(ACCOUNTING_REQUEST, identifier, List.of(USER));
    }

    private FakeNetwork.FakeSocket listen(int code) {
        return network.listen((socket, from, buffer, size) -> {
            ClientPacket packet =
                    gate.check(code, from, buffer, size, request -> dispatcher.shed(socket, from, request));
            if (packet != null) {
                dispatcher.receive(socket, code, packet, gate.signers(packet));
            }
        });
    }

    private static PacketSigner signer(String secret) {
        return new PacketSigner(secret.getBytes(UTF_8));
    }

    private static RadiusClients ownSecrets(Path dir, String table, String upstream) throws IOException {
        return ClientsFiles.oneEntry(
                dir,
                "networks: 192.0.2.0/24, mode: proxy, upstreams: 198.51.100.1",
                Map.of("secrets_file", table, "upstream_secret_file", upstream));
    }

    private static RadiusClients clients(RadiusClient.Mode mode, boolean isUnsigned) {
        return new RadiusClients(List.of(RadiusClientEntries.of(
                "bngs",
                List.of(AddressText.parsePrefix("192.0.2.0/24").get()),
                new SharedSecret(SECRET),
                mode,
                List.of(upstream(FIRST), upstream(SECOND)),
                List.of(),
                "",
                "",
                "",
                isUnsigned,
                isUnsigned,
                0)));
    }

    private static RadiusClient.Upstream upstream(InetSocketAddress auth) {
        return new RadiusClient.Upstream(auth, new InetSocketAddress(auth.getAddress(), 1813));
    }
}
