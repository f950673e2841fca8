package io.nexus.server.config;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.server.config.RadiusClient.Upstream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the current entries of the RADIUS clients file, without blocking. Its own thread reads the file, the secret files
 * and the upstreams' addresses every two seconds. A result counts once two polls in a row agree, so a file that is being
 * written has no effect. An invalid file leaves the previous entries in use. A name that does not
 * resolve affects only its upstream, so an outage of DNS delays neither the start nor the removal of a client.
 */
public final class RadiusClientsReloader implements Supplier<RadiusClients>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RadiusClientsReloader.class);
    private static final long POLL_INTERVAL_SECONDS = 2;

    private final ScheduledExecutorService poller =
            Threads.daemons("radius-reload").scheduler();
    private final Supplier<RadiusClients> file;
    private volatile RadiusClients clients = new RadiusClients(List.of());
    private volatile @Nullable String warning;
    /** The result of the last poll. */
    private @Nullable Reading polled;

    /**
     * The result of reading the file once.
     *
     * @param effect what the errors mean for this node
     * @param errors empty if there are none
     */
    private record Reading(List<RadiusClient> entries, String effect, String errors) {}

    RadiusClientsReloader(Supplier<RadiusClients> file) {
        this.file = file;
        apply(read());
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

    /** Returns the warning for the node's status while the file is invalid or a name does not resolve. */
    public Optional<String> warning() {
        return Optional.ofNullable(warning);
    }

    synchronized void poll() {
        Reading reading;
        try {
            reading = read();
        } catch (RuntimeException e) { // An exception that escaped would end the polling.
            String errors = e instanceof RadiusFileException
                    ? String.valueOf(e.getMessage())
                    : e.getClass().getName();
            reading = new Reading(
                    clients.all(),
                    "the RADIUS clients file is invalid, so this node keeps its previous entries",
                    errors);
        }
        if (reading.equals(polled)) {
            boolean isChanged = !reading.entries.equals(clients.all()) || (warning != null && reading.errors.isEmpty());
            apply(reading);
            if (isChanged) {
                LOG.atInfo().addKeyValue("entries", reading.entries.size()).log("Reloaded the RADIUS clients file");
            }
        }
        polled = reading;
    }

    /** Throws if the file is invalid. */
    private Reading read() {
        try {
            return new Reading(file.get().all(), "", "");
        } catch (RadiusFileException e) {
            List<RadiusClient> entries = e.entries();
            if (entries == null) {
                throw e;
            }
            return new Reading(
                    withKnownAddresses(entries),
                    "a RADIUS upstream keeps its last address, or is skipped if it had none",
                    String.valueOf(e.getMessage()));
        }
    }

    /** An entry stays even without an upstream, or its BNGs would fall to an entry with a wider network. */
    private List<RadiusClient> withKnownAddresses(List<RadiusClient> entries) {
        Map<String, Upstream> known = new HashMap<>();
        clients.all()
                .forEach(client -> client.upstreams().forEach(upstream -> known.put(upstream.toString(), upstream)));
        return entries.stream()
                .map(client -> client.withUpstreams(client.upstreams().stream()
                        .flatMap(upstream -> Stream.ofNullable(
                                upstream.auth().isUnresolved() ? known.get(upstream.toString()) : upstream))
                        .toList()))
                .toList();
    }

    private void apply(Reading reading) {
        if (!reading.entries.equals(clients.all())) {
            clients = new RadiusClients(reading.entries);
        }
        String next = reading.errors
                .lines()
                .findFirst()
                .map(first -> reading.effect + ": " + first)
                .orElse(null);
        if (next != null && !next.equals(warning)) {
            LOG.atWarn().log("Check the RADIUS clients file; {}:\n  {}", reading.effect, reading.errors);
        }
        warning = next;
    }

    @Override
    public void close() {
        poller.shutdown();
    }
}
