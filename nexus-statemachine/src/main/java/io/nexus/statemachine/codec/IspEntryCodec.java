package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.Prefix;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * Encodes an ISP configuration of the catalogue. {@link OutcomeCodec} embeds this format, so a change here changes that
 * format too.
 */
public final class IspEntryCodec {
    private static final int VERSION = 1;

    /**
     * Stands in place of the attribute count and announces a login policy; the real count follows the policy. The level-0
     * format has no flags, and no input is long enough for this count. An ISP with the default policy has no marker.
     */
    private static final int POLICY_MARKER = Integer.MAX_VALUE;

    // The codes of the policy for a second line. The default is 0.
    static final int REJECT = 1;
    static final int TAKE_OVER = 2;

    private IspEntryCodec() {}

    public static byte[] encode(IspEntry entry) {
        return Framed.encode(VERSION, entry, IspEntryCodec::write);
    }

    /** Decodes an ISP configuration, or throws {@link MalformedBytesException}. */
    public static IspEntry decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "an ISP entry", IspEntryCodec::read);
    }

    static void write(ByteWriter writer, IspEntry entry) {
        writeSpec(writer.vint31(entry.revision()), entry.spec());
    }

    static IspEntry read(ByteReader reader) {
        int revision = reader.vint31();
        return new IspEntry(readSpec(reader), revision);
    }

    static void writeSpec(ByteWriter writer, IspSpec spec) {
        writer.string(spec.id()).string(spec.name()).string(spec.realm());
        GroupEntryCodec.writeNames(writer, spec.pools());
        ListCodec.write(writer, spec.dns(), PrefixCodec::write);
        LoginPolicy policy = spec.loginPolicy();
        if (!policy.equals(LoginPolicy.DEFAULT)) {
            writer.vint31(POLICY_MARKER)
                    .u8(policy.rejectSecondLine() ? REJECT : policy.takeOver() ? TAKE_OVER : 0)
                    .bool(policy.admitPartial());
        }
        writer.vint31(spec.attributes().size());
        spec.attributes().forEach((name, value) -> writer.string(name).string(value));
    }

    static IspSpec readSpec(ByteReader reader) {
        String id = reader.string();
        String name = reader.string();
        String realm = reader.string();
        List<String> pools = GroupEntryCodec.readNames(reader);
        List<Prefix> dns = ListCodec.read(reader, PrefixCodec.BYTES_MIN, PrefixCodec::read);
        LoginPolicy policy = LoginPolicy.DEFAULT;
        int count = reader.vint31();
        if (count == POLICY_MARKER) {
            int secondLine = reader.vint(TAKE_OVER);
            policy = new LoginPolicy(secondLine == REJECT, reader.bool(), secondLine == TAKE_OVER);
            if (policy.equals(LoginPolicy.DEFAULT)) {
                throw reader.malformed("The login policy marker is followed by the default policy");
            }
            count = reader.vint31();
        }
        TreeMap<String, String> attributes = new TreeMap<>();
        for (; count > 0; count--) {
            String attribute = reader.string();
            if (!attributes.isEmpty() && attribute.compareTo(attributes.lastKey()) <= 0) {
                throw reader.malformed("The RADIUS attributes are not sorted by name");
            }
            attributes.put(attribute, reader.string());
        }
        return new IspSpec(id, name, realm, pools, dns, attributes, policy);
    }
}
