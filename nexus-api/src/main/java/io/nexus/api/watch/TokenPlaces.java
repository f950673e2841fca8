package io.nexus.api.watch;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the positions of a watcher's cursors and encodes them as a resume token. Serving thread only. */
final class TokenPlaces {
    private final WatchToken.Place[] places;
    private final Map<String, String> positions = new TreeMap<>();

    private TokenPlaces(int streams) {
        places = new WatchToken.Place[streams];
        Arrays.fill(places, WatchToken.Place.NONE);
    }

    static TokenPlaces of(List<WatchPart> parts, int streams) {
        TokenPlaces draft = new TokenPlaces(streams);
        parts.forEach(part -> part.mark(draft));
        return draft;
    }

    String token(int cluster, WatchFilter filter) {
        return new WatchToken(cluster, filter.fold(), List.of(places), positions).encode();
    }

    void place(int stream, WatchToken.Place place) {
        places[stream] = place;
    }

    void source(String name, String position) {
        positions.put(name, position);
    }
}
