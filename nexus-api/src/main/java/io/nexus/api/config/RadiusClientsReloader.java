package io.nexus.api.config;

import io.nexus.api.common.concurrent.Threads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the current entries of the RADIUS clients file, without blocking. Its own thread reads the file, the secret files
 * and the upstreams' addresses every two seconds. A result counts once two polls in a row agree, so a file that is being
 * written has no effect. An invalid file leaves the previous entries in use.
 */
public final class RadiusClientsReloader implements Supplier<RadiusClients>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RadiusClientsReloader.class);
    private static final long POLL_INTERVAL_SECONDS = 2;

    private final ScheduledExecutorService poller =
            Threads.daemons("radius-reload").scheduler();
    private final Supplier<RadiusClients> file;
    private volatile RadiusClients clients;
    private volatile @Nullable String failure;
    /** The entries or the error that the last poll found. */
    private Object polled = List.of();

    RadiusClientsReloader(Supplier<RadiusClients> file) {
        this.file = file;
        this.clients = firstEntries(file);
    }

    /** An outage of DNS must not keep a node from serving its other clients and from voting. */
    private static RadiusClients firstEntries(Supplier<RadiusClients> file) {
        try {
            return file.get();
        } catch (RadiusFileException e) {
            if (!e.isTemporary()) {
                throw e;
            }
            LOG.atWarn().log("This node serves no RADIUS client until a name resolves:\n  {}", e.getMessage());
            return new RadiusClients(List.of());
        }
    }

    /**
     * Loads the file and starts to poll it.
     *
     * @param config null if RADIUS is off; there are then no entries
     * @param attributes the names of the attributes that a template may use
     * @throws RadiusFileException if the file is invalid
     */
    public static RadiusClientsReloader start(@Nullable RadiusConfig config, List<String> attributes) {
        if (config == null) {
            return new RadiusClientsReloader(() -> new RadiusClients(List.of()));
        }
        Supplier<RadiusClients> file = () -> RadiusClientsFile.read(config, attributes);
        RadiusClientsReloader reloader = new RadiusClientsReloader(file);
        var unused = reloader.poller.scheduleWithFixedDelay(
                reloader::poll, POLL_INTERVAL_SECONDS, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
        return reloader;
    }

    @Override
    public RadiusClients get() {
        return clients;
    }

    /** Returns the warning for the node's status while the file is invalid. */
    public Optional<String> warning() {
        return Optional.ofNullable(failure)
                .map(error -> "the RADIUS clients file is invalid, so this node keeps its previous entries: " + error);
    }

    synchronized void poll() {
        try {
            RadiusClients read = file.get();
            if (repeats(read.all()) && (failure != null || !read.all().equals(clients.all()))) {
                clients = read;
                failure = null;
                LOG.atInfo().addKeyValue("entries", read.all().size()).log("Reloaded the RADIUS clients file");
            }
        } catch (RuntimeException e) { // An exception that escaped would end the polling.
            String errors = e instanceof RadiusFileException
                    ? String.valueOf(e.getMessage())
                    : e.getClass().getName();
            String first = errors.lines().findFirst().orElse("");
            if (repeats(first) && !first.equals(failure)) {
                failure = first;
                LOG.atWarn()
                        .log("The RADIUS clients file is invalid, so its previous entries stay in use:\n  {}", errors);
            }
        }
    }

    private boolean repeats(Object result) {
        boolean isSame = result.equals(polled);
        polled = result;
        return isSame;
    }

    @Override
    public void close() {
        poller.shutdown();
    }
}
