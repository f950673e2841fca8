package io.nexus.server.mapping;

import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.DryRunResult;
import io.nexus.server.service.history.HistoryEntry;
import io.nexus.server.service.history.HistoryWarning;
import io.nexus.server.service.history.ReservationPeriod;
import io.nexus.server.service.history.UnitView;
import io.nexus.server.service.lookup.LookupService.ExplainResult;
import io.nexus.server.service.lookup.LookupService.HistoryResponse;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.rows.Doubt;
import java.util.HexFormat;

/** Converts allocation history and dry run results to {@code nexus.v1} messages. Stateless. */
public final class HistoryMapper {
    private static final HexFormat MAC = HexFormat.ofDelimiter(":");
    private static final HexFormat DUID = HexFormat.of();

    private HistoryMapper() {}

    public static WhoHadResponse response(HistoryResponse history) {
        WhoHadResponse.Builder response = WhoHadResponse.newBuilder()
                .setTruncated(history.truncated())
                .setAnsweredBy(history.answeredBy())
                .setKnownFromMs(history.knownFromMillis());
        history.entries().forEach(entry -> response.addTenures(historyEntry(entry)));
        history.reservations().forEach(period -> response.addReservations(reservationPeriod(period)));
        history.warnings().forEach(warning -> response.addWarnings(warning(warning)));
        history.asOf().forEach(asOf -> response.addAsOf(ProtoMapper.asOf(asOf)));
        return response.build();
    }

    public static ExplainResponse response(ExplainResult explained) {
        ExplainResponse.Builder response = ExplainResponse.newBuilder().setAnsweredBy(explained.answeredBy());
        explained.units().forEach(unit -> response.addUnits(unit(unit)));
        explained.dryRuns().forEach(prediction -> response.addOutlooks(dryRun(prediction)));
        explained.asOf().forEach(asOf -> response.addAsOf(ProtoMapper.asOf(asOf)));
        return response.build();
    }

    private static io.nexus.api.v1.Outlook dryRun(DryRunResult source) {
        io.nexus.api.v1.Outlook.Builder builder = io.nexus.api.v1.Outlook.newBuilder()
                .setPoolId(source.poolId())
                .setWhy(source.explanation())
                .setNext(source.advice());
        Outcome.Predicted predicted = source.prediction();
        if (predicted != null) {
            builder.setGranted(true)
                    .setIp(predicted.prefix().address())
                    .setPrefixLength(predicted.prefix().length())
                    .setProspect(predicted.prospect().name());
        }
        Problem refusal = source.refusal();
        return refusal == null
                ? builder.build()
                : builder.setReason(refusal.reason().name()).build();
    }

    private static io.nexus.api.v1.UnitView unit(UnitView source) {
        io.nexus.api.v1.UnitView.Builder unit = io.nexus.api.v1.UnitView.newBuilder();
        UnitView.Suspect suspect = source.suspect();
        if (suspect != null) {
            unit.setSuspectCause(suspect.cause().name())
                    .setSuspectBng(suspect.bng())
                    .setReservedUntilMs(suspect.reservedUntilMillis());
        }
        return unit.setPoolId(source.poolId())
                .setSpace(source.space())
                .setIp(source.prefix().address())
                .setPrefixLength(source.prefix().length())
                .setState(source.state().name())
                .setSubscriberId(source.holder() == null ? "" : source.holder().subscriber())
                .setReservedFor(
                        source.claimant() == null ? "" : source.claimant().toString())
                .setSinceMs(source.sinceMillis())
                .setUntilMs(source.untilMillis())
                .setWhy(source.explanation())
                .setStatus(source.status())
                .build();
    }

    private static io.nexus.api.v1.ReservedTime reservationPeriod(ReservationPeriod source) {
        return io.nexus.api.v1.ReservedTime.newBuilder()
                .setPoolId(source.poolId())
                .setSpace(source.space())
                .setIp(source.prefix().address())
                .setPrefixLength(source.prefix().length())
                .setReservedFor(source.claimant().toString())
                .setReservedFromMs(source.fromMillis())
                .setReservedToMs(source.toMillis())
                .build();
    }

    private static io.nexus.api.v1.Tenure historyEntry(HistoryEntry source) {
        return io.nexus.api.v1.Tenure.newBuilder()
                .setPoolId(source.poolId())
                .setSpace(source.space())
                .setIp(source.prefix().address())
                .setPrefixLength(source.prefix().length())
                .setSubscriberId(source.holder().subscriber())
                .setMac(MAC.formatHex(source.mac()))
                .setDuid(DUID.formatHex(source.holder().duid()))
                .setIaid(source.holder().iaid())
                .setGatewayId(source.attachment().gateway())
                .setCircuitId(source.attachment().circuit())
                .setAllocTypeValue(source.type().code())
                .setFromMs(source.fromMillis())
                .setToMs(source.toMillis())
                .setReported(source.isReported())
                .setReason(source.reason() == null ? "" : source.reason().name())
                .build();
    }

    private static io.nexus.api.v1.HistoryWarning warning(HistoryWarning source) {
        Doubt doubt = source.doubt();
        return io.nexus.api.v1.HistoryWarning.newBuilder()
                .setKind(doubt.kind().name())
                .setPoolId(source.poolId())
                .setFromMs(doubt.fromMillis())
                .setToMs(doubt.toMillis() == Doubt.OPEN ? 0 : doubt.toMillis())
                .setMessage(source.message())
                .build();
    }
}
