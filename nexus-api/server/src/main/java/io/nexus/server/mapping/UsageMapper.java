package io.nexus.server.mapping;

import io.nexus.api.v1.AddressCounts;
import io.nexus.api.v1.AddressMap;
import io.nexus.api.v1.MapCell;
import io.nexus.api.v1.PoolMap;
import io.nexus.api.v1.Usage;
import io.nexus.server.service.usage.UsageQueryService.Answer;
import io.nexus.server.service.usage.UsageQueryService.Report;
import java.util.List;
import java.util.function.ToLongFunction;

/** Converts utilization reports and address maps to {@code nexus.v1} messages. Stateless. */
public final class UsageMapper {
    private UsageMapper() {}

    public static Usage usage(Answer<Report> answer) {
        Report report = answer.value();
        return Usage.newBuilder()
                .setSize(report.current().getSize())
                .setAllocated(report.current().getAllocated())
                .setHeld(report.current().getHeld())
                .setAvailable(report.available())
                .setForecast(PoolMapper.forecast(report.forecast()))
                .setAddresses(report.addresses())
                .setTrend(report.trend())
                .setOutlook(report.outlook())
                .addAllSamples(report.samples())
                .addAllAsOf(ProtoMapper.asOf(answer.asOf()))
                .setAnsweredBy(answer.answeredBy())
                .build();
    }

    public static AddressMap map(Answer<List<PoolMap>> answer) {
        return AddressMap.newBuilder()
                .addAllPools(answer.value())
                .setTotal(total(answer.value()))
                .addAllAsOf(ProtoMapper.asOf(answer.asOf()))
                .setAnsweredBy(answer.answeredBy())
                .build();
    }

    private static MapCell total(List<PoolMap> maps) {
        List<MapCell> cells =
                maps.stream().flatMap(map -> map.getCellsList().stream()).toList();
        return MapCell.newBuilder()
                .setAllocated(sum(cells, MapCell::getAllocated))
                .setHeld(sum(cells, MapCell::getHeld))
                .setReserved(sum(cells, MapCell::getReserved))
                .setExcluded(sum(cells, MapCell::getExcluded))
                .setFree(sum(cells, MapCell::getFree))
                .setNotAllocatable(sum(cells, MapCell::getNotAllocatable))
                .setSuspect(sum(cells, MapCell::getSuspect))
                .setEstimated(cells.stream().anyMatch(MapCell::getEstimated))
                .setAddresses(AddressCounts.newBuilder()
                        .setLeased(sum(cells, cell -> cell.getAddresses().getLeased()))
                        .setReserved(sum(cells, cell -> cell.getAddresses().getReserved()))
                        .setWithheld(sum(cells, cell -> cell.getAddresses().getWithheld()))
                        .setFree(sum(cells, cell -> cell.getAddresses().getFree())))
                .build();
    }

    private static long sum(List<MapCell> cells, ToLongFunction<MapCell> count) {
        return cells.stream().mapToLong(count).sum();
    }
}
