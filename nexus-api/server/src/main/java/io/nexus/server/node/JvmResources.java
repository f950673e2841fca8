package io.nexus.server.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the memory, cores and garbage collector that this process runs with. */
final class JvmResources {
    private static final Logger LOG = LoggerFactory.getLogger(JvmResources.class);
    /** The launcher sets this property to the node's share of the machine or container. */
    private static final String LIMIT_PROPERTY = "nexus.memory.mib";

    private static final long MIN_LIMIT_MIB = 512;

    private JvmResources() {}

    /** Returns the memory that the whole process may use. */
    static long memoryLimitBytes() {
        Long mebibytes = Long.getLong(LIMIT_PROPERTY);
        return mebibytes == null ? StoreMemory.machineBytes() : mebibytes << 20;
    }

    /** Logs the resources, and warns if they cannot fit the memory limit. */
    static void log(StoreMemory store) {
        long limitMib = memoryLimitBytes() >> 20;
        long heapMib = maxHeapBytes() >> 20;
        long storeMib = store.total() >> 20;
        LOG.atInfo()
                .addKeyValue("java", Runtime.version())
                .addKeyValue("collector", collectors())
                .addKeyValue("heap_mib", heapMib)
                .addKeyValue("store_mib", storeMib)
                .addKeyValue("limit_mib", limitMib)
                .addKeyValue("cores", Runtime.getRuntime().availableProcessors())
                .log("JVM resources");
        if (limitMib < MIN_LIMIT_MIB) {
            LOG.atWarn().log("This node may use {} MiB of memory, but needs at least {} MiB", limitMib, MIN_LIMIT_MIB);
        } else if (heapMib + storeMib > limitMib) {
            LOG.atWarn()
                    .log(
                            "The heap and store.store_memory may grow to {} MiB, but this node may use only {} MiB",
                            heapMib + storeMib,
                            limitMib);
        }
    }

    /** Prefers the value of -Xmx, because {@link Runtime#maxMemory} omits one survivor space. */
    private static long maxHeapBytes() {
        try {
            HotSpotDiagnosticMXBean hotSpot = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            if (hotSpot != null) {
                return Long.parseLong(hotSpot.getVMOption("MaxHeapSize").getValue());
            }
        } catch (IllegalArgumentException e) {
            LOG.atDebug().setCause(e).log("This JVM does not report MaxHeapSize");
        }
        return Runtime.getRuntime().maxMemory();
    }

    /** Names the collector as its JVM option does. The serial collector's beans do not carry its name. */
    private static String collectors() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(GarbageCollectorMXBean::getName)
                .map(name -> switch (name) {
                    case "Copy", "MarkSweepCompact" -> "Serial";
                    case "PS Scavenge", "PS MarkSweep" -> "Parallel";
                    default -> name.replaceFirst(" .*", "");
                })
                .distinct()
                .collect(Collectors.joining(","));
    }
}
