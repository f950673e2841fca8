package io.nexus.cli.system.lab;

import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One node with its host, disk and clock. One thread. */
public final class LabNode {
    private static final Pattern MAPPING = Pattern.compile("[0-9a-f]+-([0-9a-f]+) ");
    /** The JVM puts a heap of the size that nodes have below it, and nothing else is there. */
    private static final long SMALL_HEAP_END = 1L << 32;

    private final int number;
    private final NodeProcess process;
    private final Operator operator;
    private final Disk disk;
    private final @Nullable Clock clock;

    LabNode(int number, NodeProcess process, Operator operator, Disk disk, @Nullable Clock clock) {
        this.number = number;
        this.process = process;
        this.operator = operator;
        this.disk = disk;
        this.clock = clock;
    }

    /**
     * What a process has of the machine at a moment.
     *
     * @param nativeKilobytes resident beside the Java heap; 0 where the heap cannot be told from the rest
     */
    public record Usage(long pid, long files, long residentKilobytes, long nativeKilobytes) {}

    /** Of its host. */
    public int number() {
        return number;
    }

    public String name() {
        return process.name();
    }

    public NodeProcess process() {
        return process;
    }

    /** Who sits at its host. */
    public Operator operator() {
        return operator;
    }

    public String grpcAddress() {
        return process.grpcAddress();
    }

    /** Returns the UDP address for logins, which is open if the lab's setup names a RADIUS clients file. */
    public InetSocketAddress radiusAuthAddress() {
        return socketAddress(process.grpcAddress());
    }

    public InetSocketAddress radiusAcctAddress() {
        return socketAddress(process.httpAddress());
    }

    private static InetSocketAddress socketAddress(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Where the node keeps everything. */
    public Path data() {
        return disk.dir().resolve("data");
    }

    public String nodeId() {
        return LocalCluster.status(process).getNodeId();
    }

    public void fillDisk() {
        disk.fill();
    }

    public void freeDisk() {
        disk.free();
    }

    /** Returns the node's drive, which is a new one after each mount. */
    public Drive drive() {
        return disk.drive();
    }

    /** Every access to the drive fails from now on, and what was not synced is lost. */
    public void cutDisk() {
        drive().cut();
        drive().disconnect();
    }

    /** Kills the process. It cannot exit while it waits for its drive, so the drive goes between the signal and the wait. */
    void powerOff() {
        process.handle().ifPresent(ProcessHandle::destroyForcibly);
        if (disk instanceof LoopDisk) {
            drive().disconnect();
        }
        process.kill();
    }

    /** The process must have ended. */
    public void mountDiskAgain() {
        disk.mountAgain();
    }

    /** The process must have ended. */
    public void wipeDisk() {
        disk.wipe();
    }

    /** Keeps a copy of everything beside it. The process must have ended. */
    public void copyData() {
        Trees.delete(copy());
        Trees.copy(data(), copy());
    }

    /** The node has what it had when it was copied. The process must have ended. */
    public void putCopyBack() {
        Trees.delete(data());
        try {
            Files.move(copy(), data());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path copy() {
        return disk.dir().resolve("copy");
    }

    /** The wall clock is off by so much from now on; zero: right again. */
    public void jumpClock(Duration offset) {
        clock().jump(offset);
    }

    /** The node says that it synced and does not. */
    public void leaveSyncsOut() {
        clock().leaveSyncsOut();
    }

    private Clock clock() {
        if (clock == null) {
            throw new IllegalStateException("needs " + Ability.CLOCKS.meaning());
        }
        return clock;
    }

    /** Returns whether a signal has stopped every thread of the process. */
    public boolean isStopped() {
        Path tasks = Path.of("/proc/" + process.pid().orElseThrow() + "/task");
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
            for (Path thread : threads) {
                if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false; // a thread has just ended, so it was still running
        }
    }

    /** Empty if it does not run. */
    public Optional<Usage> usage() {
        return process.handle().map(ProcessHandle::pid).flatMap(LabNode::usage);
    }

    private static Optional<Usage> usage(long pid) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            long count = 0;
            for (Path unused : files) {
                count++;
            }
            long resident = 0;
            long heap = 0;
            boolean inHeap = false;
            for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/smaps"))) {
                Matcher mapping = MAPPING.matcher(line);
                if (mapping.lookingAt()) {
                    long end = Long.parseUnsignedLong(mapping.group(1), 16);
                    inHeap = Long.compareUnsigned(end, SMALL_HEAP_END) <= 0;
                } else if (line.startsWith("Rss:")) {
                    long kilobytes = Long.parseLong(line.replaceAll("\\D", ""));
                    resident += kilobytes;
                    heap += inHeap ? kilobytes : 0;
                }
            }
            return Optional.of(new Usage(pid, count, resident, heap == 0 ? 0 : resident - heap));
        } catch (IOException e) {
            return Optional.empty(); // it has ended
        }
    }

    void close() {
        powerOff();
        disk.close();
    }
}
