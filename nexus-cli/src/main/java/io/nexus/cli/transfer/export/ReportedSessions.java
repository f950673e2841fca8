package io.nexus.cli.transfer.export;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.BngIdentity;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.ListSessionsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.SubscriberSession;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.server.mapping.BngMapper;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The attributes that the BNGs have sent for running IPv4 sessions, from the session records and the list of BNGs. */
public final class ReportedSessions {
    private static final int PAGE_SIZE = 1_000;

    private final Map<String, Session> sessions = new HashMap<>();
    private final Map<String, String> nasAddresses = new HashMap<>();
    private final Set<String> bngIds = new HashSet<>();
    private final Map<String, String> macExamples = new HashMap<>();

    /** User-Name, Calling-Station-Id and NAS-Port of a session's latest report. */
    record Session(String username, String caller, String port, long seenAtSeconds) {
        /** False if the lease has had a later packet, which may be a redial on another port. */
        boolean isLatestOf(Allocation lease) {
            return seenAtSeconds + 1 >= lease.getLastRenewed();
        }
    }

    ReportedSessions() {}

    /** Reads what the caller may see, which for a tenant excludes the session records. Blocks. */
    public static ReportedSessions read(NexusClient client, List<Pool> pools) {
        ReportedSessions reported = new ReportedSessions();
        List<Prefix> subnets = pools.stream().map(LeaseExport::subnet).toList();
        try {
            Responses.await(client.listBngs(ListBngsRequest.getDefaultInstance())).getBngsList().stream()
                    .filter(bng -> !BngMapper.isOnApi(bng))
                    .forEach(bng -> bng.getIdentitiesList().forEach(reported::addBng));
            ListRecordsRequest.Builder request = ListRecordsRequest.newBuilder().setLimit(PAGE_SIZE);
            ListSessionsResponse page;
            do {
                page = Responses.await(client.records().listSessions(request.build()));
                for (SubscriberSession session : page.getSessionsList()) {
                    request.setAfter(session.getId());
                    Parsed<Prefix> address = AddressText.parseAddress(session.getIp());
                    if (address.isOk() && subnets.stream().anyMatch(subnet -> subnet.contains(address.get()))) {
                        reported.addSession(session);
                    }
                }
            } while (page.getMore());
        } catch (NexusClientException failure) {
            if (ExitCode.of(failure) != ExitCode.DENIED) {
                throw failure;
            }
        }
        return reported;
    }

    private void addBng(BngIdentity bng) {
        bngIds.addAll(List.of(bng.getName(), bng.getIpv4(), bng.getIpv6()));
        if (!bng.getName().isEmpty() && !bng.getIpv4().isEmpty()) {
            nasAddresses.merge(bng.getName(), bng.getIpv4(), (known, next) -> known.equals(next) ? known : "");
        }
    }

    private void addSession(SubscriberSession session) {
        String caller = session.getMetadataOrDefault("Calling-Station-Id", session.getMac());
        // Only an address with a letter shows the case.
        if (RadippoolFormat.isMacExample(caller) && caller.chars().anyMatch(Character::isLetter)) {
            macExamples.put(session.getBngId(), caller);
        }
        if (session.getState().equals("active")) {
            sessions.put(
                    key(session.getIp(), session.getBngId(), session.getId()),
                    new Session(
                            session.getMetadataOrDefault("User-Name", session.getId()),
                            caller,
                            session.getNasPort(),
                            session.getLastSeenAt()));
        }
    }

    private static String key(String address, String bng, String subscriber) {
        return address + " " + bng + " " + Ids.withLowerCaseRealm(subscriber);
    }

    boolean isEmpty() {
        return sessions.isEmpty();
    }

    /** Returns null unless the record of the holder's name shows a running session on this lease. */
    @Nullable
    Session of(Allocation lease) {
        return sessions.get(key(lease.getIp(), lease.getGatewayId(), lease.getSubscriberId()));
    }

    /** Returns true for an active lease of a BNG that uses RADIUS, whose sessions outlast their leases. */
    boolean mayRunOn(Allocation lease) {
        return lease.getState().equals("ACTIVE")
                && !lease.getGatewayId().isEmpty()
                && bngIds.contains(lease.getGatewayId());
    }

    /** Returns the NAS-IP-Address, or an empty text if the name has none or several. */
    String nasAddress(String bng) {
        return nasAddresses.getOrDefault(bng, "");
    }

    @Nullable
    String macExample(String bng) {
        return macExamples.get(bng);
    }
}
