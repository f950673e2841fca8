package io.nexus.cli.transfer.validation;

import io.nexus.cli.common.TerminalText;
import io.nexus.statemachine.model.Ids;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns another system's name for a pool or an address space into a valid id. */
final class ForeignNames {
    private static final int SPACES_MAX = 10_000;
    private static final int NAME_CHARS_MAX = 256;

    private final Map<String, String> namesBySpace = new HashMap<>();
    private final Map<String, String> poolNamesByLowerCaseId = new HashMap<>();

    /** Records a pool's name, and warns if requests with that name would reach other addresses than before. */
    void checkPoolName(String name, SourceSummary summary) {
        String id = toId(name);
        String earlier = poolNamesByLowerCaseId.computeIfAbsent(id.toLowerCase(Locale.ROOT), unused -> name);
        if (!earlier.equals(name)) {
            summary.warn("The pool names " + TerminalText.quote(earlier) + " and " + TerminalText.quote(name)
                    + (toId(earlier).equals(id)
                            ? " both become " + TerminalText.quote(id)
                                    + ". To keep the pools apart, rename them in the file."
                            : " differ only in case. Unlike MySQL, Nexus takes them for two pools."));
        } else if (!id.equals(name)) {
            summary.warn("The pool name " + TerminalText.quote(name)
                    + " is no valid id. Requests must name a new pool as " + TerminalText.quote(id) + ".");
        }
    }

    /** Records a name for an address space, and returns a sentence if an earlier, different name has the same id. */
    @Nullable
    String spaceCollision(String name) {
        String id = toId(name);
        String earlier = namesBySpace.size() < SPACES_MAX
                ? namesBySpace.putIfAbsent(id, SourceSummary.truncated(name, NAME_CHARS_MAX))
                : namesBySpace.get(id);
        if (earlier == null || earlier.equals(SourceSummary.truncated(name, NAME_CHARS_MAX))) {
            return null;
        }
        return "The address spaces " + TerminalText.quote(earlier) + " and " + TerminalText.quote(name)
                + " both become " + TerminalText.quote(id)
                + ". To keep them apart, rename them in the file with ASCII letters and digits.";
    }

    /** Returns a valid id unchanged, and otherwise replaces each run of other characters with a hyphen. */
    static String toId(String name) {
        if (name.isEmpty() || Ids.spaceProblem(name) == null) {
            return name;
        }
        String cut = name.substring(0, Math.min(name.length(), Ids.SPACE_MAX));
        return cut.replaceAll("[^A-Za-z0-9_.:]+", "-").replaceAll("^-(?=.)|(?<=.)-$", "");
    }
}
