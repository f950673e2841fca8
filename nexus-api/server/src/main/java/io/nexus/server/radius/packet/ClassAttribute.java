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

/**
 * The Class attribute (RFC 2865, section 5.25) that a BNG repeats in its accounting: {@code nx1.} and, in base64url, the
 * login number and the pool instance and unit of each lease. It is printable and usually shorter than 40 octets. It only
 * says where to look, so a forged or outdated one matches no other line's session.
 *
 * @param login 0 if the Access-Request could not be told from a repetition
 */
public record ClassAttribute(long login, List<Lease> leases) {
    public static final String NAME = "Class";
    static final ClassAttribute NONE = new ClassAttribute(0, List.of());

    private static final String PREFIX = "nx1.";
    private static final int LEASES_MAX = 8;

    public record Lease(int instance, long unit) {}

    public static ClassAttribute of(long login, List<Allocation> allocations) {
        return new ClassAttribute(
                login,
                allocations.stream()
                        .limit(LEASES_MAX)
                        .map(ClassAttribute::lease)
                        .toList());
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
        ByteWriter bytes = new ByteWriter().u64(login).vint31(leases.size());
        leases.forEach(lease -> bytes.vint31(lease.instance).vint(lease.unit));
        String text = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
        return "0x" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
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
            bytes.end();
            return new ClassAttribute(login, leases);
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return NONE; // the report is matched by its other attributes
        }
    }
}
