package io.nexus.cli.apply;

import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.JsonOutput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints a plan as text for a reviewer, or as JSON for a pipeline. */
public final class PlanReport {
    /** The fields that the heading of a change already shows. */
    private static final Set<String> NAMING_FIELDS = Set.of("id", "pool_id", "ip");

    private static final int LISTED_MAX = 100;

    private final Plan plan;
    private final boolean isDryRun;

    public PlanReport(Plan plan, boolean isDryRun) {
        this.plan = plan;
        this.isDryRun = isDryRun;
    }

    /** Returns the lines that describe the plan, which the command prints before it applies it. */
    public List<String> description() {
        List<String> lines = new ArrayList<>();
        for (Change change : plan.changes) {
            lines.add(change.action().mark + " " + change.subject().text());
            shown(change)
                    .forEach(difference ->
                            lines.add("    " + difference.name() + ": " + values(change.action(), difference)));
        }
        list(lines, "The file lacks these reservations, which --prune would remove:", plan.toPrune);
        list(lines, "The file lacks these objects, which stay as they are:", plan.notInFile);
        plan.warnings.forEach(warning -> lines.add("warning: " + warning));
        for (Plan.Obstacle obstacle : plan.obstacles) {
            lines.add("! " + obstacle.subject().text() + " (" + obstacle.position() + ")");
            lines.add("    " + obstacle.reason());
            obstacle.commands().forEach(command -> lines.add("      " + command));
        }
        return lines.stream().map(TerminalText::escape).toList();
    }

    private static void list(List<String> lines, String heading, List<Subject> subjects) {
        if (!subjects.isEmpty()) {
            lines.add(heading);
            subjects.stream().limit(LISTED_MAX).forEach(subject -> lines.add("    " + subject.text()));
        }
        if (subjects.size() > LISTED_MAX) {
            lines.add("    and " + (subjects.size() - LISTED_MAX) + " more; -o json lists all");
        }
    }

    private static String values(Action action, Difference difference) {
        return switch (action) {
            case CREATE -> text(difference, difference.after());
            case UPDATE -> text(difference, difference.before()) + " -> " + text(difference, difference.after());
            case REMOVE -> text(difference, difference.before());
        };
    }

    private static Stream<Difference> shown(Change change) {
        return change.differences().stream().filter(difference -> !NAMING_FIELDS.contains(difference.field()));
    }

    private static String text(Difference difference, @Nullable Object value) {
        if (value == null) {
            return "(none)";
        }
        if (value.equals("")) {
            return difference.key().isEmpty() ? "(none)" : "\"\"";
        }
        return difference.field().equals("default_ttl_seconds") && value.equals(0L)
                ? "0 (permanent)"
                : value.toString();
    }

    /** Returns the lines that the command prints last: the warnings that arose while it applied the plan, and the summary. */
    public String result() {
        return Stream.concat(
                        plan.marks.warnings().stream().map(warning -> TerminalText.escape("warning: " + warning)),
                        Stream.of(summary()))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the last line, which says what has happened. */
    String summary() {
        if (plan.hasObstacles()) {
            return "Nothing was changed, because of the " + Plurals.count(plan.obstacles.size(), "problem")
                    + " marked with \"!\".";
        }
        if (!plan.hasDifferences()) {
            return "No differences: the cluster has the file's " + Plurals.count(plan.unchanged, "object") + ".";
        }
        if (!isDryRun && plan.applied.size() < plan.changes.size()) {
            return "Stopped after " + plan.applied.size() + " of " + Plurals.count(plan.changes.size(), "change") + ".";
        }
        return (isDryRun ? "Dry run: " : "Applied: ") + count(Action.CREATE)
                + (isDryRun ? " to create, " : " created, ") + count(Action.UPDATE)
                + (isDryRun ? " to change, " : " changed, ")
                + (count(Action.REMOVE) == 0 ? "" : count(Action.REMOVE) + (isDryRun ? " to remove, " : " removed, "))
                + plan.unchanged + " unchanged"
                + (plan.toPrune.isEmpty() ? "." : ", " + plan.toPrune.size() + " to remove with --prune.");
    }

    private long count(Action action) {
        return plan.changes.stream().filter(change -> change.action() == action).count();
    }

    public String json() {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("dry_run", isDryRun);
        report.put("changes", plan.changes.stream().map(this::json).toList());
        report.put("needs_care", plan.obstacles.stream().map(PlanReport::json).toList());
        report.put(
                "not_in_file",
                Stream.concat(plan.notInFile.stream(), plan.toPrune.stream())
                        .map(PlanReport::json)
                        .toList());
        report.put("to_prune", plan.toPrune.stream().map(PlanReport::json).toList());
        report.put(
                "warnings",
                Stream.concat(plan.warnings.stream(), plan.marks.warnings().stream())
                        .toList());
        report.put("unchanged", plan.unchanged);
        return JsonOutput.write(report);
    }

    private Map<String, @Nullable Object> json(Change change) {
        Map<String, @Nullable Object> object = json(change.subject());
        object.put("action", change.action().name().toLowerCase(Locale.ROOT));
        object.put("applied", plan.applied.contains(change));
        object.put("fields", shown(change).map(PlanReport::json).toList());
        return object;
    }

    private static Map<String, @Nullable Object> json(Difference difference) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("field", difference.name());
        object.put("old", difference.before());
        object.put("new", difference.after());
        return object;
    }

    private static Map<String, @Nullable Object> json(Plan.Obstacle obstacle) {
        Map<String, @Nullable Object> object = json(obstacle.subject());
        object.put("position", obstacle.position());
        object.put("reason", obstacle.reason());
        object.put("commands", obstacle.commands());
        return object;
    }

    private static Map<String, @Nullable Object> json(Subject subject) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("kind", subject.kind().noun.toLowerCase(Locale.ROOT));
        object.put("id", subject.id());
        if (!subject.poolId().isEmpty()) {
            object.put("pool_id", subject.poolId());
        }
        return object;
    }
}
