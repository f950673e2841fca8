package io.nexus.cli.transfer.export;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Formats a Kea memfile in the schema of Kea 2.2, which later versions upgrade when they load it.
 *
 * <p>Kea has no column for the subscriber, BNG or circuit, so they go into {@code user_context}, where an import finds
 * them. They are percent-encoded, because Kea rewrites non-ASCII JSON octet by octet. No other cell holds free text.
 */
public final class KeaFormat implements LeaseFormat {
    private static final String HEADER_V4 =
            "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context";
    private static final String HEADER_V6 =
            "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,"
                    + "hostname,hwaddr,state,user_context,hwtype,hwaddr_source";
    private static final long INFINITE_LIFETIME = 0xffff_ffffL;
    private static final long SUBNET_ID_MAX = 0xffff_fffeL;
    private static final String ESCAPED_COMMA = "&#x2c";
    private static final String TYPE_ADDRESS = "0";
    private static final String TYPE_PREFIX = "2";
    private static final String STATE_ASSIGNED = "0";
    private static final String NO_DNS_UPDATE = "0,0,";
    /** The hardware type Ethernet, from an unknown source. */
    private static final String ETHERNET = "1,0";

    private final Family family;
    private final Map<String, Long> givenSubnetIds;
    private final long nowSeconds;
    private final Map<String, Long> subnetIds = new HashMap<>();
    private final List<String> mapping = new ArrayList<>();
    private long placeholders;
    private long permanent;

    /**
     * @param givenSubnetIds Kea's subnet ids by pool id; the other subnets are numbered in address order
     */
    public KeaFormat(Family family, Map<String, Long> givenSubnetIds, long nowSeconds) {
        this.family = family;
        this.givenSubnetIds = givenSubnetIds;
        this.nowSeconds = nowSeconds;
    }

    @Override
    public Family family() {
        return family;
    }

    @Override
    public void prepare(List<Pool> pools) {
        Map<String, Prefix> subnets = new LinkedHashMap<>();
        pools.forEach(pool -> subnets.put(pool.getSpec().getId(), LeaseExport.subnet(pool)));
        Map<Prefix, Long> idsBySubnet = new HashMap<>();
        givenSubnetIds.forEach((poolId, id) -> {
            if (!subnets.containsKey(poolId)) {
                throw new CommandException(
                        ExitCode.USAGE, "--subnet-id names " + poolId + ", which is not an exported pool.");
            }
            if (id < 1 || id > SUBNET_ID_MAX) {
                throw new CommandException(
                        ExitCode.USAGE, "--subnet-id of " + poolId + " must be between 1 and " + SUBNET_ID_MAX + ".");
            }
            idsBySubnet.putIfAbsent(subnets.get(poolId), id);
        });
        Set<Long> taken = new HashSet<>(givenSubnetIds.values());
        long next = 1;
        for (Map.Entry<String, Prefix> pool : subnets.entrySet()) {
            Long id = givenSubnetIds.getOrDefault(pool.getKey(), idsBySubnet.get(pool.getValue()));
            if (id == null) {
                while (!taken.add(next)) {
                    next++;
                }
                id = next;
                idsBySubnet.put(pool.getValue(), id);
            }
            subnetIds.put(pool.getKey(), id);
            mapping.add("Pool " + pool.getKey() + " (" + pool.getValue() + ") has subnet id " + id + ".");
        }
    }

    @Override
    public String header() {
        return family == Family.IPV4 ? HEADER_V4 : HEADER_V6;
    }

    @Override
    public String line(Allocation allocation) {
        boolean isPermanent = allocation.getAllocType() == AllocType.ALLOC_TYPE_PERMANENT;
        permanent += isPermanent ? 1 : 0;
        long lastContact = Math.max(allocation.getLastRenewed(), allocation.getAllocatedAt());
        long start = lastContact > 0 ? lastContact : nowSeconds;
        // A lifetime of 0 would delete the lease.
        String lifetime =
                Long.toString(isPermanent ? INFINITE_LIFETIME : Math.max(1, allocation.getExpiresAt() - start));
        String expire = Long.toString(isPermanent ? start + INFINITE_LIFETIME : allocation.getExpiresAt());
        String subnetId = String.valueOf(subnetIds.get(allocation.getPoolId()));
        String mac = ClientIds.mac(allocation);
        String clientId = ClientIds.clientId(allocation);
        if (clientId.isEmpty() && (mac.isEmpty() || family == Family.IPV6)) {
            placeholders++;
            clientId = ClientIds.placeholder(allocation);
        }
        if (family == Family.IPV4) {
            String context = context(allocation, mac.isEmpty() ? clientId : mac);
            return String.join(
                    ",",
                    List.of(
                            allocation.getIp(),
                            mac,
                            clientId,
                            lifetime,
                            expire,
                            subnetId,
                            NO_DNS_UPDATE,
                            STATE_ASSIGNED,
                            context));
        }
        return String.join(
                ",",
                allocation.getIp(),
                clientId,
                lifetime,
                expire,
                subnetId,
                lifetime,
                allocation.getPrefixLength() == family.bits() ? TYPE_ADDRESS : TYPE_PREFIX,
                Integer.toUnsignedString(allocation.getIaid()),
                Integer.toString(allocation.getPrefixLength()),
                NO_DNS_UPDATE,
                mac,
                STATE_ASSIGNED,
                context(allocation, clientId),
                mac.isEmpty() ? "," : ETHERNET);
    }

    /** Kea may keep the context when it reuses the address, so {@code client} names the client that it describes. */
    private static String context(Allocation allocation, String client) {
        StringJoiner members = new StringJoiner(ESCAPED_COMMA + " ", "{ \"nexus\": { ", " } }");
        addMember(members, "client", client);
        addMember(members, "subscriber_id", allocation.getSubscriberId());
        addMember(members, "duid", allocation.getDuid());
        addMember(members, "iaid", allocation.getIaid() == 0 ? "" : Integer.toUnsignedString(allocation.getIaid()));
        addMember(members, "gateway_id", allocation.getGatewayId());
        addMember(members, "circuit_id", allocation.getCircuitId());
        return members.toString();
    }

    private static void addMember(StringJoiner members, String name, String value) {
        if (!value.isEmpty()) {
            String encoded = URLEncoder.encode(value, StandardCharsets.UTF_8)
                    .replace("+", "%20")
                    .replace("%3A", ":")
                    .replace("%40", "@")
                    .replace("%2F", "/");
            members.add('"' + name + "\": \"" + encoded + '"');
        }
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(mapping);
        if (givenSubnetIds.size() < subnetIds.size()) {
            notes.add("The subnet ids must match Kea's configuration. Set them with --subnet-id POOL=ID.");
        }
        if (placeholders > 0) {
            notes.add(Plurals.count(placeholders, "allocation") + " without a "
                    + (family == Family.IPV4 ? "MAC address or client identifier" : "usable DUID")
                    + ": Kea gives these addresses to no client until they expire.");
        }
        if (permanent > 0) {
            notes.add(Plurals.count(permanent, "lease") + " without an end: add host reservations, because Kea applies"
                    + " the subnet's lifetime at the next renewal.");
        }
        return notes;
    }
}
