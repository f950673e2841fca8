package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.PrefixUse;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A part of a configuration whose settings apply to the ranges inside it, such as a pool, a subnet or a shared network.
 * A <em>newcomer</em> is a client that has no host entry and belongs to no class.
 */
final class RangeScope {
    private final @Nullable RangeScope parent;

    /** The keyword that opens a block of dhcpd, or empty. */
    String keyword = "";

    String name = "";
    PrefixUse prefixUse = PrefixUse.UNSTATED;
    /** The statement that turns unknown clients away; empty if they are admitted, and null if the parent decides. */
    @Nullable
    String unknownClientRule;

    private String permit = "";
    private boolean permitsNewcomers;
    private String denial = "";
    private boolean deniesNewcomers;

    RangeScope(@Nullable RangeScope parent) {
        this.parent = parent;
    }

    /** Adds an entry of the permit list. If the list has entries, a client must match one of them. */
    void permit(String rule, boolean matchesNewcomers) {
        if (!permitsNewcomers && (matchesNewcomers || permit.isEmpty())) {
            permit = rule;
            permitsNewcomers = matchesNewcomers;
        }
    }

    void permitAll() {
        permit = "";
        permitsNewcomers = true;
    }

    /** Adds an entry of the deny list, which no client may match. */
    void deny(String rule, boolean matchesNewcomers) {
        if (matchesNewcomers || denial.isEmpty()) {
            denial = rule;
            deniesNewcomers = matchesNewcomers;
        }
    }

    /** Returns the innermost name, or empty. */
    String inheritedName() {
        return innermost(scope -> scope.name);
    }

    /** Returns a rule that keeps newcomers out, or empty. */
    String restriction() {
        String listed =
                innermost(scope -> scope.deniesNewcomers ? scope.denial : scope.permitsNewcomers ? "" : scope.permit);
        return listed.isEmpty() ? inheritedUnknownClientRule() : listed;
    }

    /** Returns an entry of a permit or deny list, or empty. */
    String anyRule() {
        return innermost(scope -> scope.denial.isEmpty() ? scope.permit : scope.denial);
    }

    private String inheritedUnknownClientRule() {
        if (unknownClientRule != null) {
            return unknownClientRule;
        }
        return parent == null ? "" : parent.inheritedUnknownClientRule();
    }

    private String innermost(Function<RangeScope, String> setting) {
        String own = setting.apply(this);
        return own.isEmpty() && parent != null ? parent.innermost(setting) : own;
    }
}
