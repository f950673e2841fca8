package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.statemachine.model.Claimant;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reservations are written and read back, and compared with what the cluster has. */
class ReservationPlanTest {
    private static final Map<String, PoolSpec> POOLS = Map.of(
            "p",
            PoolSpec.newBuilder()
                    .setId("p")
                    .setCidr("10.0.0.0/24")
                    .setPrefixLength(32)
                    .build(),
            "six",
            PoolSpec.newBuilder()
                    .setId("six")
                    .setCidr("2001:db8::/40")
                    .setPrefixLength(56)
                    .build());
    private static final List<Reservation> EACH_KIND = List.of(
            reservation("10.0.0.5", Claimant.subscriber("vip")),
            reservation("10.0.0.6", Claimant.mac(new byte[] {2, 0, 0, 0, 0, 7})),
            reservation("10.0.0.7", Claimant.duid(new byte[] {0, 3, 1}, -1)));

    private static Reservation reservation(String ip, Claimant claimant) {
        return Reservation.newBuilder()
                .setIp(ip)
                .setPrefixLength(32)
                .setKind(claimant.kind().name())
                .setName(claimant.shownName())
                .build();
    }

    private static ImportFile read(String text) throws IOException {
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "p", false, true, null, null, "", List.of(), false), POOLS, text);
        return file;
    }

    @ParameterizedTest
    @EnumSource(ExportWriter.Format.class)
    void export_isReadBackAsTheSame_andFoundUnchanged(ExportWriter.Format format) throws IOException {
        StringWriter text = new StringWriter();
        try (PrintWriter out = new PrintWriter(text)) {
            ExportWriter export = new ExportWriter(out, format);
            export.header(ExportWriter.Kind.RESERVATION);
            EACH_KIND.forEach(row -> export.reservation("p", row));
        }
        ImportFile file = read(text.toString());
        assertThat(file.problems()).isEmpty();

        ReservationPlan plan = file.reservations();
        assertThat(plan.newCount()).isEqualTo(3);
        plan.compare(EACH_KIND.stream().map(row -> ReservedRow.of("p", row)).toList());
        assertThat(plan.unchanged()).isEqualTo(3);
        assertThat(plan.newCount()).isZero();
        assertThat(plan.conflicts()).isEmpty();
    }

    @Test
    void whatIsReservedForSomebodyElse_conflicts_andTheRestIsNew() throws IOException {
        ReservationPlan plan = read("ip,hwaddr\n10.0.0.5,02:00:00:00:00:08\n10.0.0.9,02:00:00:00:00:09\n")
                .reservations();
        plan.compare(EACH_KIND.stream().map(row -> ReservedRow.of("p", row)).toList());
        assertThat(plan.newCount()).isEqualTo(1);
        assertThat(plan.conflicts()).singleElement().asString().contains("line 2", "10.0.0.5", "subscriber vip");
    }

    @Test
    void whoHasAnotherAddressAlready_conflicts_alsoWithinTheFile() throws IOException {
        ReservationPlan plan = read("ip,subscriber_id\n10.0.0.9,vip\n10.0.0.10,b\n10.0.0.11,b\n10.0.0.10,b\n")
                .reservations();
        plan.compare(EACH_KIND.stream().map(row -> ReservedRow.of("p", row)).toList());
        assertThat(plan.newCount()).isEqualTo(1);
        assertThat(plan.unchanged()).isEqualTo(1);
        assertThat(plan.conflicts())
                .satisfiesExactly(
                        moved -> assertThat(moved).contains("line 2", "10.0.0.5"),
                        second -> assertThat(second).contains("line 4", "10.0.0.10"));
    }

    @Test
    void mistakes_areNamedByLineAndColumn() throws IOException {
        ImportFile file = read("ip,pool_id,subscriber_id,mac\n"
                + "10.0.0.5,p,a,02:00:00:00:00:08\n"
                + "10.0.0.6,p,,\n"
                + "10.0.1.6,p,a,\n"
                + "10.0.0.7,p,,02:00\n"
                + "2001:db8:0:100::/56,six,a,\n"
                + "10.0.0.8,p,two\twords,\n");
        assertThat(file.problems())
                .extracting(problem -> problem.line() + " " + problem.column())
                .containsExactly("2 subscriber_id", "3 subscriber_id", "4 ip", "5 mac", "7 subscriber_id");
        assertThat(file.reservations().newCount()).isEqualTo(1);
    }
}
