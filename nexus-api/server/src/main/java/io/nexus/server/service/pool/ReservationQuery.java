package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.history.ReservationScan;
import io.nexus.server.service.history.UnitReader.Reservation;
import io.nexus.server.service.pool.PoolReader.ReservationListing;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects one page of a pool's reservations, in address order. A page token is the first prefix of its page.
 *
 * @param prefix matches the reservations that overlap it; null for any
 * @param from null for the first page
 */
public record ReservationQuery(
        @Nullable Prefix prefix, int pageSize, @Nullable Prefix from) {

    /**
     * Validates the fields of a request, or throws a {@code ProblemException}.
     *
     * @param pageSize 0 for all reservations
     */
    public static ReservationQuery of(String prefix, long pageSize, String pageToken) {
        int size = IdPage.sizeOf(pageSize);
        Parsed<Prefix> from = AddressText.parseAddressOrPrefix(pageToken);
        if (!pageToken.isEmpty() && !from.isOk()) {
            throw Problem.field("page_token", "The value is not a page token. Pass the token of the previous page.")
                    .exception();
        }
        return new ReservationQuery(RequestValidator.prefixFilter(prefix), size, from.isOk() ? from.get() : null);
    }

    /** Selects the page and the reservation after it, which becomes the next token. */
    ReservationScan scan() {
        return new ReservationScan(
                part -> (prefix == null || prefix.overlaps(part))
                        && (from == null || from.compareTo(part.lastAddress()) <= 0),
                pageSize == Integer.MAX_VALUE ? pageSize : pageSize + 1);
    }

    /** @param rest the result of {@link #scan} */
    ReservationListing page(List<Reservation> rest, List<ReadPosition> asOf) {
        return rest.size() <= pageSize
                ? new ReservationListing(rest, "", asOf)
                : new ReservationListing(
                        rest.subList(0, pageSize), rest.get(pageSize).prefix().toString(), asOf);
    }
}
