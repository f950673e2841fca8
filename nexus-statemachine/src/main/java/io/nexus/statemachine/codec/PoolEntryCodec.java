package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolExtent;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Thresholds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes a pool of the catalogue. {@link BatchCodec} and {@link OutcomeCodec} embed this format, so a change here
 * changes theirs too.
 */
public final class PoolEntryCodec {
    private static final int VERSION = 2;
    /** DRAINING and THRESHOLDS are the lease policy's flags. The thresholds follow only if their flag is set. */
    private static final int DRAINING = 0x01;

    private static final int THRESHOLDS = 0x02;

    /**
     * The pool's flags start here. An optional part is written only if its flag is set, so older entries stay valid.
     */
    private static final int GATEWAY = 0x01;

    private static final int SINGLE_REPLICA = 0x02;

    /** Marks a restored pool. Valid only in a {@link PoolEntry}, never in a bare {@link PoolSpec}. */
    private static final int RETURNING = 0x04;

    /** The pool has shrunk or is shrinking. Its widest CIDR and its optional shrink target follow the origin. */
    private static final int SHRUNK = 0x08;

    /** Options other than the defaults follow at the end: see {@link PoolOptionsCodec}. */
    private static final int OPTIONS = 0x10;

    private PoolEntryCodec() {}

    public static byte[] encode(PoolEntry entry) {
        return Framed.encode(VERSION, entry, PoolEntryCodec::write);
    }

    /** Decodes a pool, or throws {@link MalformedBytesException}. */
    public static PoolEntry decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "a pool entry", PoolEntryCodec::read);
    }

    static void write(ByteWriter writer, PoolEntry entry) {
        writer.vint31(entry.instance()).vint31(entry.segment()).vint31(entry.revision());
        write(writer, entry.spec(), entry.returning() ? RETURNING : 0);
    }

    static PoolEntry read(ByteReader reader) {
        int instance = reader.vint31();
        int segment = reader.vint31();
        int revision = reader.vint31();
        SpecWithFlags pool = readSpecWithFlags(reader);
        return new PoolEntry(pool.spec, instance, segment, revision, (pool.flags & RETURNING) != 0);
    }

    static void writeSpec(ByteWriter writer, PoolSpec spec) {
        write(writer, spec, 0);
    }

    private static void write(ByteWriter writer, PoolSpec spec, int flags) {
        writer.string(spec.id()).string(spec.space());
        PrefixCodec.write(writer, spec.cidr());
        Prefix gateway = spec.gateway();
        boolean isShrunk = !spec.extent().equals(PoolExtent.of(spec.cidr()));
        int allFlags = flags
                | (gateway != null ? GATEWAY : 0)
                | (spec.isSingleReplica() ? SINGLE_REPLICA : 0)
                | (isShrunk ? SHRUNK : 0);
        boolean hasOptions = !spec.options().equals(PoolOptions.DEFAULT);
        writer.vint31(spec.unitLength()).u8(allFlags | (hasOptions ? OPTIONS : 0));
        if (gateway != null) {
            PrefixCodec.write(writer, gateway);
        }
        ListCodec.write(writer, spec.exclusions(), PrefixCodec::writeRange);
        ListCodec.write(writer, spec.dns(), PrefixCodec::write);
        writer.vint(spec.defaultTtlSeconds());
        writer.vint31(spec.metadata().size());
        spec.metadata().forEach((key, value) -> writer.string(key).string(value));
        writeTerms(writer, spec.terms());
        PrefixCodec.write(writer, spec.origin());
        if (isShrunk) {
            PrefixCodec.write(writer, spec.extent().widest());
            CommandCodec.writeOptional(writer, spec.extent().shrinksTo());
        }
        if (hasOptions) {
            PoolOptionsCodec.write(writer, spec.options());
        }
    }

    private static PoolExtent readExtent(ByteReader reader, Prefix cidr) {
        PoolExtent decoded = new PoolExtent(PrefixCodec.read(reader), CommandCodec.readOptional(reader));
        if (decoded.equals(PoolExtent.of(cidr))) {
            throw reader.malformed("The SHRUNK flag is set, but the pool has the default extent");
        }
        return decoded;
    }

    private static void writeTerms(ByteWriter writer, PoolTerms terms) {
        writer.u8(terms.policy().code()).u8(terms.holdPolicy().code());
        writer.vint(terms.holdSeconds()).vint(terms.quarantineSeconds()).vint(terms.declineSeconds());
        writer.vint(terms.offerSeconds()).vint31(terms.subscriberLimit()).vint(terms.historySeconds());
        boolean hasThresholds = !terms.thresholds().equals(Thresholds.NONE);
        writer.u8((terms.draining() ? DRAINING : 0) | (hasThresholds ? THRESHOLDS : 0));
        if (hasThresholds) {
            ListCodec.write(writer, terms.thresholds().percents(), ByteWriter::vint31);
            writer.vint31(terms.thresholds().hysteresis());
        }
    }

    private static PoolTerms readTerms(ByteReader reader) {
        AllocPolicy policy = AllocPolicy.ofCode(reader.u8());
        HoldPolicy holdPolicy = HoldPolicy.ofCode(reader.u8());
        long holdSeconds = reader.vint();
        long quarantineSeconds = reader.vint();
        long declineSeconds = reader.vint();
        long offerSeconds = reader.vint();
        int subscriberLimit = reader.vint31();
        long historySeconds = reader.vint();
        int flags = reader.u8();
        if ((flags & ~(DRAINING | THRESHOLDS)) != 0) {
            throw reader.malformed("Unknown lease policy flags " + flags);
        }
        return new PoolTerms(
                policy,
                holdPolicy,
                holdSeconds,
                quarantineSeconds,
                declineSeconds,
                offerSeconds,
                subscriberLimit,
                historySeconds,
                (flags & DRAINING) != 0,
                (flags & THRESHOLDS) == 0 ? Thresholds.NONE : readThresholds(reader));
    }

    private static Thresholds readThresholds(ByteReader reader) {
        Thresholds decoded = new Thresholds(ListCodec.read(reader, 1, ByteReader::vint31), reader.vint31());
        if (decoded.equals(Thresholds.NONE)) {
            throw reader.malformed("The THRESHOLDS flag is set, but the pool has no thresholds");
        }
        return decoded;
    }

    static PoolSpec readSpec(ByteReader reader) {
        SpecWithFlags decoded = readSpecWithFlags(reader);
        if ((decoded.flags & RETURNING) != 0) {
            throw reader.malformed("The RETURNING flag is not allowed on a pool specification");
        }
        return decoded.spec;
    }

    private record SpecWithFlags(PoolSpec spec, int flags) {}

    private static SpecWithFlags readSpecWithFlags(ByteReader reader) {
        String id = reader.string();
        String space = reader.string();
        Prefix cidr = PrefixCodec.read(reader);
        int unitLength = reader.vint31();
        int flags = reader.u8();
        if ((flags & ~(GATEWAY | SINGLE_REPLICA | RETURNING | SHRUNK | OPTIONS)) != 0) {
            throw reader.malformed("Unknown pool flags " + flags);
        }
        Prefix gateway = (flags & GATEWAY) != 0 ? PrefixCodec.read(reader) : null;
        List<AddressRange> exclusions = ListCodec.read(reader, 2 * PrefixCodec.BYTES_MIN, PrefixCodec::readRange);
        List<Prefix> dns = ListCodec.read(reader, PrefixCodec.BYTES_MIN, PrefixCodec::read);
        long ttlSeconds = reader.vint();
        Map<String, String> metadata = readMetadata(reader);
        PoolTerms terms = readTerms(reader);
        PoolSpec spec = new PoolSpec(
                id,
                space,
                cidr,
                unitLength,
                gateway,
                exclusions,
                dns,
                ttlSeconds,
                metadata,
                terms,
                PrefixCodec.read(reader),
                (flags & SINGLE_REPLICA) != 0 ? 1 : 0,
                (flags & SHRUNK) != 0 ? readExtent(reader, cidr) : PoolExtent.of(cidr),
                (flags & OPTIONS) != 0 ? PoolOptionsCodec.read(reader) : PoolOptions.DEFAULT);
        return new SpecWithFlags(spec, flags);
    }

    private static Map<String, String> readMetadata(ByteReader reader) {
        TreeMap<String, String> metadata = new TreeMap<>();
        for (int count = reader.count(2); count > 0; count--) {
            String key = reader.string();
            if (!metadata.isEmpty() && key.compareTo(metadata.lastKey()) <= 0) {
                throw reader.malformed("The metadata is not sorted by key");
            }
            metadata.put(key, reader.string());
        }
        return metadata;
    }
}
