package io.nexus.cluster.replication.repair;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.nexus.cluster.peer.v1.KeyRangePrint;
import io.nexus.cluster.peer.v1.RangeExpansion;
import io.nexus.cluster.peer.v1.RepairReply;
import io.nexus.cluster.peer.v1.RepairRequest;
import io.nexus.cluster.peer.v1.RowName;
import io.nexus.cluster.replication.FeedMapper;
import io.nexus.cluster.replication.FeedValidator;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.crdt.repair.Expansion;
import io.nexus.crdt.repair.KeyRange;
import io.nexus.crdt.repair.RangePrint;
import io.nexus.crdt.repair.RepairPlan.Next;
import io.nexus.crdt.repair.RepairSource;
import java.util.List;

/** Converts between the protobuf messages of a repair and domain values. Stateless. */
public final class RepairMapper {
    private RepairMapper() {}

    /* --------------- requests --------------- */

    public static RepairRequest request(Next.Expand expand) {
        RepairRequest.Builder request = RepairRequest.newBuilder();
        expand.ranges().forEach(range -> request.addExpand(fingerprint(range)));
        return request.build();
    }

    public static RepairRequest request(Next.Fetch fetch) {
        RepairRequest.Builder request = RepairRequest.newBuilder();
        fetch.keys().forEach(key -> request.addFetch(UnsafeByteOperations.unsafeWrap(key)));
        return request.build();
    }

    /* --------------- replies --------------- */

    /** Builds the first reply: the position of the source's snapshot and the fingerprint of all its rows. */
    public static RepairReply offer(Position position, RangePrint segmentFingerprint) {
        byte[] bytes = PositionCodec.encode(position);
        return RepairReply.newBuilder()
                .setPosition(UnsafeByteOperations.unsafeWrap(bytes))
                .setWhole(fingerprint(segmentFingerprint))
                .setCrc32C(FeedMapper.crc(bytes))
                .build();
    }

    public static RepairReply reply(RepairSource source, RepairRequest request) {
        RepairReply.Builder reply = RepairReply.newBuilder();
        for (KeyRangePrint range : request.getExpandList()) {
            reply.addExpansions(expansion(source.expand(fingerprint(range))));
        }
        if (request.getFetchCount() > 0) {
            List<byte[]> keys =
                    request.getFetchList().stream().map(ByteString::toByteArray).toList();
            byte[] rows = RowCodec.encode(source.fetch(keys));
            reply.setRows(UnsafeByteOperations.unsafeWrap(rows)).setCrc32C(FeedMapper.crc(rows));
        }
        return reply.build();
    }

    /**
     * Decodes the position of the source's snapshot.
     *
     * @throws io.nexus.crdt.CorruptBytesException if the checksum does not match
     */
    public static Position position(RepairReply offer) {
        return FeedValidator.checked(
                PositionCodec.decode(FeedMapper.verifiedBytes(offer.getPosition(), offer.getCrc32C())));
    }

    public static RangePrint segmentFingerprint(RepairReply offer) {
        return fingerprint(offer.getWhole());
    }

    /**
     * Decodes the subranges or row digests of each requested range.
     *
     * @throws io.nexus.crdt.CorruptBytesException if an expansion does not fit its range
     */
    public static List<Expansion> expansions(RepairReply reply) {
        return reply.getExpansionsList().stream().map(RepairMapper::expansion).toList();
    }

    /**
     * Decodes the fetched rows.
     *
     * @throws io.nexus.crdt.CorruptBytesException if the checksum does not match
     */
    public static List<RowChange> rows(RepairReply reply) {
        return FeedValidator.checked(RowCodec.decode(FeedMapper.verifiedBytes(reply.getRows(), reply.getCrc32C())));
    }

    private static RangeExpansion expansion(Expansion expansion) {
        RangeExpansion.Builder message =
                RangeExpansion.newBuilder().setRange(fingerprint(new RangePrint(expansion.range(), 0, Digest.ZERO)));
        if (expansion instanceof Expansion.Parts parts) {
            parts.parts().forEach(part -> message.addParts(fingerprint(part)));
        } else if (expansion instanceof Expansion.Ids ids) {
            for (Expansion.RowId id : ids.ids()) {
                message.addRows(RowName.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(id.key()))
                        .setDigestHi(id.digest().hi())
                        .setDigestLo(id.digest().lo()));
            }
        }
        return message.build();
    }

    private static Expansion expansion(RangeExpansion message) {
        KeyRange range = fingerprint(message.getRange()).range();
        if (message.getPartsCount() > 0) {
            return new Expansion.Parts(
                    range,
                    message.getPartsList().stream()
                            .map(RepairMapper::fingerprint)
                            .toList());
        }
        return new Expansion.Ids(
                range,
                message.getRowsList().stream()
                        .map(row -> new Expansion.RowId(
                                row.getKey().toByteArray(), new Digest(row.getDigestHi(), row.getDigestLo())))
                        .toList());
    }

    private static KeyRangePrint fingerprint(RangePrint fingerprint) {
        return KeyRangePrint.newBuilder()
                .setFrom(UnsafeByteOperations.unsafeWrap(fingerprint.range().from()))
                .setTo(UnsafeByteOperations.unsafeWrap(fingerprint.range().to()))
                .setCount(fingerprint.count())
                .setDigestHi(fingerprint.digest().hi())
                .setDigestLo(fingerprint.digest().lo())
                .build();
    }

    private static RangePrint fingerprint(KeyRangePrint message) {
        return new RangePrint(
                new KeyRange(message.getFrom().toByteArray(), message.getTo().toByteArray()),
                message.getCount(),
                new Digest(message.getDigestHi(), message.getDigestLo()));
    }
}
