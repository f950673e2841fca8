package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.BenchCluster;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Chooses the environment variables of the Nexus nodes in a comparison or a soak test. */
public final class NodeEnvironment {
    /** Three nodes on two cores need this much warm-up before C2 compilation pays off. */
    private static final Duration C2_WARMUP = Duration.ofSeconds(200);

    private static final String COMPILER = "NEXUS_COMPILER";
    private static final List<String> INHERITED = List.of(COMPILER, "NEXUS_JAVA_OPTS", "NEXUS_CLASS_ARCHIVE");

    private NodeEnvironment() {}

    /** Leaves the choice of the compiler to the launcher, unless the caller's environment makes one. */
    public static Map<String, String> withDefaultCompiler(int segments, Map<String, String> caller) {
        Map<String, String> environment = inherit(segments, caller);
        // Local nodes on few cores run without C2 if the variable is absent. The launcher treats an empty one as unset.
        environment.putIfAbsent(COMPILER, "");
        return environment;
    }

    /** Uses the launcher's default compiler only if the warm-up is long enough for C2. */
    static Map<String, String> forWarmup(PeersOptions options, Map<String, String> caller) {
        return options.warmup().compareTo(C2_WARMUP) >= 0
                ? withDefaultCompiler(options.segments(), caller)
                : inherit(options.segments(), caller);
    }

    private static Map<String, String> inherit(int segments, Map<String, String> caller) {
        Map<String, String> environment = new HashMap<>(caller);
        environment.keySet().retainAll(INHERITED);
        environment.putAll(BenchCluster.segmentsEnvironment(segments));
        return environment;
    }
}
