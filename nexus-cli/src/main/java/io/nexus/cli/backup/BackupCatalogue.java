package io.nexus.cli.backup;

import com.google.protobuf.ByteString;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The catalogue in a backup: pools and pool groups by instance number, ISPs and credentials. Not thread-safe. */
final class BackupCatalogue {
    private final Map<Integer, PoolEntry> pools = new TreeMap<>();
    private final Map<Integer, GroupEntry> groups = new TreeMap<>();
    private final List<IspEntry> isps = new ArrayList<>();
    private final List<Credential> credentials = new ArrayList<>();
    private List<Integer> ringSegments = List.of();

    /** Reads all rows of the meta group. Blocks. */
    static BackupCatalogue of(BackupChain.Rows rows) throws IOException {
        BackupCatalogue catalogue = new BackupCatalogue();
        for (RowChange row = rows.next(); row != null; row = rows.next()) {
            catalogue.add(CatalogueKeys.kind(row.key()), ByteBuffer.wrap(Objects.requireNonNull(row.value())));
        }
        return catalogue;
    }

    private void add(int kind, ByteBuffer value) {
        if (kind == CatalogueKeys.ENTRY) {
            PoolEntry pool = PoolEntryCodec.decode(value);
            pools.put(pool.instance(), pool);
        } else if (kind == CatalogueKeys.GROUP) {
            GroupEntry group = GroupEntryCodec.decode(value);
            groups.put(group.instance(), group);
        } else if (kind == CatalogueKeys.ISP) {
            isps.add(IspEntryCodec.decode(value));
        } else if (kind == CatalogueKeys.CREDENTIAL) {
            credentials.add(CredentialCodec.decode(value));
        } else if (kind == CatalogueKeys.PLAN) {
            ringSegments = PlanCodec.decode(value).ringSegments();
        }
    }

    /** Returns the segments, without the meta group and single-replica segments. */
    List<Integer> ringSegments() {
        return ringSegments;
    }

    Map<Integer, PoolEntry> pools() {
        return pools;
    }

    Map<Integer, GroupEntry> groups() {
        return groups;
    }

    /** Returns the pool groups in instance order, so that a restore assigns the same numbers. */
    List<ByteString> groupEntries(SegmentMapping mapping) {
        return groups.values().stream()
                .map(group -> ByteString.copyFrom(GroupEntryCodec.encode(mapping.map(group))))
                .toList();
    }

    /** Returns the credentials that are revoked, or those that are not, oldest first. */
    List<ByteString> credentialEntries(boolean revoked) {
        return credentials.stream()
                .filter(credential -> credential.isRevoked() == revoked)
                .map(credential -> ByteString.copyFrom(CredentialCodec.encode(credential)))
                .toList();
    }

    /** Returns the ISPs in revision order, so that a restore assigns the same revisions. */
    List<ByteString> ispEntries() {
        return isps.stream()
                .sorted(Comparator.comparingInt(IspEntry::revision))
                .map(isp -> ByteString.copyFrom(IspEntryCodec.encode(isp)))
                .toList();
    }
}
