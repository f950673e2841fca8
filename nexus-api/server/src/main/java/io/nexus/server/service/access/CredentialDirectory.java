package io.nexus.server.service.access;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.replication.FeedListener;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.CredentialCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory copy of the credentials in the local replica of the meta group, oldest first. It loads them from the
 * store at startup and after a snapshot install, and then applies the change sets. Any thread may read it.
 */
public final class CredentialDirectory implements CredentialSource, FeedListener {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialDirectory.class);

    private final NodeStore store;

    /** Guarded by this. */
    private final Map<Long, Credential> byNumber = new TreeMap<>();

    private volatile List<Credential> credentials = List.of();
    private volatile boolean isLoaded;
    private volatile long appliedSeq;

    /** Loads the credentials. Call it before the first change set. Blocks on disk. */
    public CredentialDirectory(NodeStore store) {
        this.store = store;
        reload();
    }

    @Override
    public List<Credential> credentials() {
        return credentials;
    }

    /** Returns false while this node has no replica of the meta group. */
    public boolean isLoaded() {
        return isLoaded;
    }

    /** Returns whether this copy has every change set that the store had when the call began. */
    public boolean matchesStore() {
        return storedSeq() <= appliedSeq && isLoaded;
    }

    /**
     * Returns the staleness of this copy, given that of the store. It is unknown (-1) while the store has a change set that
     * this copy lacks, because heartbeats already confirm that change set to the other nodes.
     */
    public long stalenessMillis(long storeStalenessMillis) {
        return matchesStore() ? storeStalenessMillis : -1;
    }

    private long storedSeq() {
        Position position = store.segment(META_SEGMENT).position();
        return position == null ? 0 : position.seq();
    }

    @Override
    public void onStep(Step changeSet) {
        if (changeSet.stream() == META_SEGMENT) {
            apply(changeSet.changes());
            appliedSeq = changeSet.seq();
        }
    }

    @Override
    public void onInstalled(int segment) {
        if (segment == META_SEGMENT) {
            reload();
        }
    }

    private synchronized void apply(List<RowChange> changes) {
        boolean hasChanged = false;
        for (RowChange change : changes) {
            if (CatalogueKeys.kind(change.key()) == CatalogueKeys.CREDENTIAL) {
                applyRow(change.key(), change.value());
                hasChanged = true;
            }
        }
        if (hasChanged) {
            credentials = List.copyOf(byNumber.values());
        }
        isLoaded = true;
    }

    private synchronized void reload() {
        SegmentStore meta = store.segment(META_SEGMENT);
        long seq = storedSeq();
        byNumber.clear();
        meta.scan(CatalogueKeys.prefix(CatalogueKeys.CREDENTIAL), this::applyRow);
        credentials = List.copyOf(byNumber.values());
        isLoaded = meta.get(CatalogueKeys.plan()) != null;
        appliedSeq = seq;
    }

    /** A null value deletes the credential. So does an unreadable row, because it may be a revocation. */
    private void applyRow(byte[] key, byte @Nullable [] value) {
        try {
            long number = CatalogueKeys.credentialNumber(key);
            byNumber.remove(number);
            if (value != null) {
                byNumber.put(number, CredentialCodec.decode(ByteBuffer.wrap(value)));
            }
        } catch (MalformedBytesException e) {
            LOG.atError().setCause(e).log("Cannot decode a credential row");
        }
    }
}
