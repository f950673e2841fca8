package io.nexus.server.mapping;

import io.nexus.api.v1.Forecast;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.Reservation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.api.v1.Shrinking;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.crdt.Token;
import io.nexus.server.service.Requests;
import io.nexus.server.service.directory.PoolForecast;
import io.nexus.server.service.history.UnitReader;
import io.nexus.server.service.pool.PoolReader.ReservationListing;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.pool.PoolService.PoolView;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.StaticOrigin;
import java.util.List;
import java.util.TreeSet;

/** Converts pools and reservations between {@code nexus.v1} messages and service values. Stateless. */
public final class PoolMapper {
    private PoolMapper() {}

    public static Requests.PoolChange request(UpdatePoolRequest request) {
        return new Requests.PoolChange(
                request.getSpec(),
                new TreeSet<>(request.getFieldsList()),
                request.getTakeShare(),
                request.hasIfRevision() ? Integer.valueOf(request.getIfRevision()) : null);
    }

    public static Requests.Reserve request(ReserveRequest request) {
        return new Requests.Reserve(
                request.getPoolId(),
                request.getIp(),
                request.getSubscriberId(),
                request.getMac(),
                request.getDuid(),
                request.getIaid(),
                request.getStaticOrigin(),
                request.getManagedByFile());
    }

    public static Pool pool(PoolView view) {
        Pool.Builder pool = Pool.newBuilder()
                .setSpec(PoolSpecMapper.message(view.entry().spec()))
                .setInstance(view.entry().instance())
                .setRevision(view.entry().revision())
                .setSegment(view.entry().segment())
                .setSize(view.usage().size())
                .setAllocated(view.usage().allocated())
                .setUtilization(view.utilization())
                .setState(view.state())
                .setResting(view.usage().onHold())
                .setSuspect(view.usage().suspect())
                .addAllKept(view.kept())
                .setAddresses(view.addresses())
                .setThresholdCrossed(view.usage().crossedThreshold())
                .setBoundBlocks((int) view.usage().blocks().boundBlocks())
                .setOutsideBlocks(view.usage().blocks().outsideLeases())
                .setBlocksPausedUntil(view.usage().blocks().pausedUntilMillis() / 1_000)
                .setForecast(forecast(view.forecast()));
        if (view.node() != null) {
            pool.setNode(view.node());
        }
        if (view.entry().spec().extent().shrinksTo() != null) {
            pool.setShrinking(shrinking(view));
        }
        if (view.learning() != null) {
            pool.setLearning(view.learning());
        }
        if (view.reuse() != null) {
            pool.setReuse(view.reuse());
        }
        if (view.tableWait() != null) {
            pool.setTableWait(view.tableWait());
        }
        String leader = view.leader();
        return (leader == null ? pool : pool.setOwner(leader)).build();
    }

    /** Builds the response to a create or an update. */
    public static Pool written(PoolView pool, Token token, List<String> warnings) {
        return pool(pool).toBuilder()
                .setToken(token.encode())
                .addAllWarnings(warnings)
                .build();
    }

    public static ReserveResponse changed(boolean changed, Token token) {
        return ReserveResponse.newBuilder()
                .setChanged(changed)
                .setToken(token.encode())
                .build();
    }

    public static ListReservationsResponse reservations(ReservationListing listing) {
        ListReservationsResponse.Builder response =
                ListReservationsResponse.newBuilder().setNextPageToken(listing.next());
        for (UnitReader.Reservation reservation : listing.reservations()) {
            response.addReservations(reservation(reservation));
        }
        return response.addAllAsOf(ProtoMapper.asOf(listing.asOf())).build();
    }

    public static Reservation reservation(UnitReader.Reservation reservation) {
        return Reservation.newBuilder()
                .setIp(reservation.prefix().address())
                .setPrefixLength(reservation.prefix().length())
                .setKind(reservation.claimant().kind().name())
                .setName(reservation.claimant().shownName())
                .setStaticOrigin(StaticOrigin.text(reservation.origin()))
                .setManagedByFile(reservation.managedByFile())
                .build();
    }

    private static Shrinking shrinking(PoolService.PoolView view) {
        long last = view.lastEndMillis();
        PoolRange range = view.entry().spec().range();
        return Shrinking.newBuilder()
                .setCidr((range == null ? view.entry().spec().staying() : range.subnet()).toString())
                .setRange(range == null ? "" : range.staying().firstToLast())
                .setAllocated(view.usage().toVacate())
                .setLastEndsAt(last < 0 ? -1 : (last + 999) / 1_000)
                .build();
    }

    static Forecast forecast(PoolForecast forecast) {
        Forecast.Builder builder = Forecast.newBuilder()
                .setObservedSeconds(forecast.observedSeconds())
                .setFullInSeconds(forecast.secondsToFull());
        if (forecast.isKnown()) {
            builder.setNetPerHour1H(forecast.perHourNow()).setNetPerHour24H(forecast.perHourDay());
        }
        return builder.build();
    }
}
