package io.nexus.server.radius.packet;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The Class attribute (RFC 2865, section 5.25) that a BNG repeats in its accounting: {@code nx1.} and, in base64url, the
 * login number and the pool instance and unit of each lease. It only says where to look, so a forged or outdated one
 * matches no other line's session. From feature level 6 it also has a {@link Stamp}. It is printable, and has 32 to 50 octets for a
 * typical login.
 *
 * @param login 0 if the Access-Request could not be told from a repetition
 * @param stamp null if the attribute has none
 */
public record ClassAttribute(
        long login, List<Lease> leases, @Nullable Stamp stamp) {
    public static final String NAME = "Class";
    static final ClassAttribute NONE = new ClassAttribute(0, List.of());

    private static final String PREFIX = "nx1.";
    private static final int LEASES_MAX = 8;

    public record Lease(int instance, long unit) {}

    /**
     * What lets a cluster recognize a lease that it has granted and forgotten.
     *
     * @param clusterTag identifies the cluster. It is stored XORed with a checksum of the whole attribute, so that a damaged attribute
     *     appears to come from another cluster and proves nothing.
     * @param grants one for each lease
     */
    public record Stamp(int clusterTag, long grantedSeconds, List<Grant> grants) {}

    public record Grant(int generation, int incarnation) {}

    public ClassAttribute(long login, List<Lease> leases) {
        this(login, leases, null);
    }

    /** Returns the attribute for these leases, which has no stamp if the cluster tag is 0. */
    public static ClassAttribute of(long login, List<Allocation> allocations, int clusterTag) {
        List<Allocation> named = allocations.stream().limit(LEASES_MAX).toList();
        long grantedMillis =
                named.stream().mapToLong(Allocation::renewedAtMillis).max().orElse(0);
        List<Grant> grants = named.stream()
                .map(each -> new Grant(each.generation(), each.incarnation()))
                .toList();
        return new ClassAttribute(
                login,
                named.stream().map(ClassAttribute::lease).toList(),
                clusterTag == 0 ? null : new Stamp(clusterTag, grantedMillis / 1_000, grants));
    }

    /** The first Class of the packet that Nexus wrote; {@link #NONE} if there is none, or if the BNG has cut it short. */
    public static ClassAttribute in(RadiusPacket packet) {
        for (String value : packet.values(NAME)) {
            String text = AttributeText.identifier(value);
            ClassAttribute parsed = text.startsWith(PREFIX) ? parse(text.substring(PREFIX.length())) : NONE;
            if (!parsed.leases.isEmpty()) {
                return parsed;
            }
        }
        return NONE;
    }

    /** Returns the attribute's value in {@code 0x} hex, the form in which FreeRADIUS takes octets. */
    public String value() {
        byte[] bytes = encode(stamp == null ? 0 : stamp.clusterTag ^ checksum());
        String text = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        return "0x" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
    }

    private byte[] encode(int storedTag) {
        ByteWriter bytes = new ByteWriter().u64(login).vint31(leases.size());
        leases.forEach(lease -> bytes.vint31(lease.instance).vint(lease.unit));
        if (stamp != null) {
            bytes.u32(Integer.toUnsignedLong(storedTag)).vint(stamp.grantedSeconds);
            stamp.grants.forEach(grant -> bytes.vint31(grant.generation).vint31(grant.incarnation));
        }
        return bytes.toByteArray();
    }

    private int checksum() {
        CRC32C crc = new CRC32C();
        crc.update(encode(0));
        return (int) crc.getValue();
    }

    private static Lease lease(Allocation allocation) {
        return new Lease(allocation.instance(), allocation.unit());
    }

    private static ClassAttribute parse(String base64) {
        try {
            ByteReader bytes = new ByteReader(Base64.getUrlDecoder().decode(base64));
            long login = bytes.u64();
            List<Lease> leases = new ArrayList<>();
            for (int count = bytes.vint(LEASES_MAX); count > 0; count--) {
                leases.add(new Lease(bytes.vint31(), bytes.vint() & RowKeys.UNIT_MAX));
            }
            Stamp stamp = bytes.remaining() == 0 ? null : readStamp(bytes, leases.size());
            bytes.end();
            ClassAttribute stored = new ClassAttribute(login, leases, stamp);
            return stamp == null
                    ? stored
                    : new ClassAttribute(
                            login,
                            leases,
                            new Stamp(stamp.clusterTag ^ stored.checksum(), stamp.grantedSeconds, stamp.grants));
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return NONE; // the report is matched by its other attributes
        }
    }

    private static Stamp readStamp(ByteReader bytes, int leases) {
        int clusterTag = (int) bytes.u32();
        long grantedSeconds = bytes.vint();
        List<Grant> grants = new ArrayList<>();
        while (grants.size() < leases) {
            grants.add(new Grant(bytes.vint31(), bytes.vint31()));
        }
        return new Stamp(clusterTag, grantedSeconds, grants);
    }
}
