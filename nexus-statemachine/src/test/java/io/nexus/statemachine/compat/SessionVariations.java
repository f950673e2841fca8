package io.nexus.statemachine.compat;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionReport.Flag;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Changes single attributes of a session. Each attribute has few values, so two sessions often agree in it. */
final class SessionVariations {
    private static final List<Bng> BNGS = List.of(
            RadiusSession.BNG_1,
            RadiusSession.BNG_1_VIA_PROXY,
            RadiusSession.BNG_2,
            new Bng("bng-1", "192.0.2.9", "", "192.0.2.9"),
            new Bng("bng-1", "192.0.2.2", "", "192.0.2.1"),
            new Bng("bng-3", "192.0.2.1", "", "192.0.2.1"),
            new Bng("bng-1", "127.0.0.1", "", "127.0.0.1"),
            new Bng("bng-2", "", "::1", "::1"),
            new Bng("", "192.0.2.1", "", "192.0.2.1"),
            new Bng("", "", "2001:db8::2", "2001:db8::2"),
            Bng.named("bng-1"),
            Bng.named(""));

    private final Choices choose;

    SessionVariations(Choices choose) {
        this.choose = choose;
    }

    /** Gives a session the attributes of an arbitrary kind of BNG. */
    void initialise(RadiusSession session) {
        int sparseness = choose.of(2, 2, 3, 5, 100);
        LineComponent.ALL.forEach(component -> session.set(component, choose.oneIn(sparseness) ? 1 : 0));
        session.bng = choose.oneIn(3) ? choose.of(BNGS) : RadiusSession.BNG_1;
        session.login = choose.below(2);
        session.loginHasId = choose.oneIn(2);
        session.echoesClass = choose.oneIn(4);
        session.namesAddresses = !choose.oneIn(3);
        session.rejectsSecondLine = choose.oneIn(5);
        session.circuit = choose.of("", "", "c1");
    }

    /** Returns the variations. Those on which most rules depend occur several times. */
    List<Consumer<RadiusSession>> all() {
        return List.of(
                this::varyLine,
                this::varyLine,
                this::varyKnownComponent,
                this::varyKnownComponent,
                this::varyKnownComponent,
                this::varyKnownComponent,
                session -> session.line = AccessLine.UNKNOWN,
                session -> session.bng = choose.of(BNGS),
                session -> session.bng = choose.of(BNGS.subList(0, 4)),
                session -> session.bng = choose.of(BNGS.subList(0, 3)),
                session ->
                        session.bng = new Bng(session.bng.name(), session.bng.ipv4(), session.bng.ipv6(), "192.0.2.8"),
                session -> session.holder = Identity.of(choose.of("jane", "john", "JANE", "jane@isp", "isp\\jane")),
                session -> session.holder = Identity.of(choose.of("jane", "john")),
                session -> session.circuit = choose.of("", "c1", "c2"),
                session -> session.id = choose.of("", "s1", "s2"),
                session -> session.login = choose.below(3),
                session -> session.loginHasId = !session.loginHasId,
                session -> session.rejectsSecondLine = !session.rejectsSecondLine,
                session -> session.requested = session.addresses.get(0),
                session -> session.leaseSeconds = choose.of(60, 180, 900),
                session -> session.leaseSecondsMin = choose.of(0, 360),
                session -> session.featureLevel = FeatureLevel.LEVEL_1 + choose.below(HighestLevels.REPORT),
                session -> session.takesOver = !session.takesOver,
                session -> session.path = choose.of("n1", "n2", ""),
                session -> session.isCopy = !session.isCopy,
                session -> session.sentNames = new SentNames(choose.of("", "s1", "S1"), choose.of("", "jane", "Jane")),
                this::varyParent,
                this::varyParent,
                this::varyFlags,
                this::varyFlags,
                session -> session.flags = Set.of(Flag.RESOLVED),
                session -> session.namesAddresses = !session.namesAddresses,
                session -> session.namesOthers = !session.namesOthers,
                session -> session.echoesClass = !session.echoesClass,
                session -> session.hasTimestamp = !session.hasTimestamp,
                session -> session.clockOffsetMillis = 1_000L * choose.of(-4_000_000, -900, -31, -30, -12, -3, 0, 900),
                session -> session.delayMillis = 1_000L * choose.of(0, 1, 2, 6, 31, 60, 200),
                session -> session.beganAtMillis += 1_000L * choose.of(-600, -30, -6, -5, -2, 6, 60));
    }

    private void varyLine(RadiusSession session) {
        session.set(choose.of(LineComponent.ALL), choose.below(3));
    }

    private void varyKnownComponent(RadiusSession session) {
        List<LineComponent> known = LineComponent.ALL.stream()
                .filter(component -> component.of(session.line) != 0)
                .toList();
        if (!known.isEmpty()) {
            LineComponent component = choose.of(known);
            session.set(component, component.of(session.line) == 1 ? 2 : 1);
        }
    }

    private void varyParent(RadiusSession session) {
        session.parentId = choose.of("s1", "s2", "bundle", "bundle");
        session.links = choose.of(0, 0, 1, 2);
        session.flags = choose.oneIn(4) ? Set.of(Flag.SERVICE) : session.flags;
    }

    private void varyFlags(RadiusSession session) {
        session.flags = Set.of(choose.of(List.copyOf(EnumSet.complementOf(EnumSet.of(Flag.STOP)))));
        session.hasIpv4 = choose.oneIn(2);
    }
}
