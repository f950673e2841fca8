package io.nexus.cli.transfer.validation;

import io.nexus.statemachine.model.Ids;

/** Turns another system's name for a pool or an address space into a valid id. */
final class ForeignNames {
    private ForeignNames() {}

    /** Returns a valid id unchanged, and otherwise replaces each run of other characters with a hyphen. */
    static String toId(String name) {
        if (name.isEmpty() || Ids.spaceProblem(name) == null) {
            return name;
        }
        String cut = name.substring(0, Math.min(name.length(), Ids.SPACE_MAX));
        return cut.replaceAll("[^A-Za-z0-9_.:]+", "-").replaceAll("^-(?=.)|(?<=.)-$", "");
    }
}
