package io.nexus.server.mapping;

import io.nexus.api.v1.AddressMap;
import io.nexus.api.v1.PoolMap;
import io.nexus.api.v1.Usage;
import io.nexus.server.service.usage.UsageQueryService.Answer;
import io.nexus.server.service.usage.UsageQueryService.Report;
import java.util.List;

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
                .addAllSamples(report.samples())
                .addAllAsOf(ProtoMapper.asOf(answer.asOf()))
                .setAnsweredBy(answer.answeredBy())
                .build();
    }

    public static AddressMap map(Answer<List<PoolMap>> answer) {
        return AddressMap.newBuilder()
                .addAllPools(answer.value())
                .addAllAsOf(ProtoMapper.asOf(answer.asOf()))
                .setAnsweredBy(answer.answeredBy())
                .build();
    }
}
