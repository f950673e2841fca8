package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.model.SessionPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link BngRow} that needs feature level 3: how the BNG's reports reach the pool. A <em>path</em> is a node,
 * a FreeRADIUS server, or a source of copies in shadow mode.
 *
 * @param all the paths of the latest reports of measured sessions
 * @param unmeasured the sessions of which no Interim-Update has come on time
 * @param isCopied the BNG's source address is that of an AAA server which copies its reports
 * @param disprovedAtMillis when a session last reported after Nexus had taken it for ended; 0 if none has
 */
public record BngPaths(List<Path> all, long unmeasured, boolean isCopied, long disprovedAtMillis) {
    /** Silence does not count against the sessions of further paths. */
    public static final int PATHS_MAX = 32;

    public static final BngPaths NONE = new BngPaths(List.of(), 0, false, 0);

    /** One path, with the latest period in which it delivered Interim-Updates without an outage. */
    public record Path(String name, long sessions, long sinceMillis, long untilMillis) {}

    public BngPaths {
        all = List.copyOf(all);
    }

    public @Nullable Path find(SessionPath wanted) {
        for (Path path : all) {
            if (SessionPath.named(path.name).equals(wanted)) {
                return path;
            }
        }
        return null;
    }

    /** Adds the path, or replaces the one of its name. */
    public BngPaths with(Path path) {
        List<Path> next = new ArrayList<>(all);
        next.removeIf(other -> other.name.equals(path.name));
        next.add(path);
        return next.size() > PATHS_MAX ? this : new BngPaths(next, unmeasured, isCopied, disprovedAtMillis);
    }

    /** Sets the numbers of sessions by path, and drops the paths that have none. */
    public BngPaths counted(ToLongFunction<SessionPath> sessions) {
        List<Path> next = new ArrayList<>(all.size());
        for (Path path : all) {
            long count = sessions.applyAsLong(SessionPath.named(path.name));
            if (count > 0) {
                next.add(new Path(path.name, count, path.sinceMillis, path.untilMillis));
            }
        }
        return new BngPaths(next, sessions.applyAsLong(SessionPath.None.UNMEASURED), isCopied, disprovedAtMillis);
    }

    void write(ByteWriter out) {
        out.vint(all.size());
        all.forEach(path ->
                out.string(path.name).vint(path.sessions).vint(path.sinceMillis).vint(path.untilMillis));
        out.vint(unmeasured).bool(isCopied).vint(disprovedAtMillis);
    }

    static BngPaths read(ByteReader in) {
        List<Path> all = new ArrayList<>();
        for (int left = in.vint(PATHS_MAX); left > 0; left--) {
            all.add(new Path(in.string(), in.vint(), in.vint(), in.vint()));
        }
        return new BngPaths(all, in.vint(), in.bool(), in.vint());
    }
}
