package io.nexus.server.service.sync;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.codec.SyncCodec;
import io.nexus.statemachine.model.TableToken;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** The table token that a BNG sees: a random id of the table, and the token of each segment that has answered. */
record SyncToken(long table, Map<Integer, TableToken> segments) {
    String encode() {
        ByteWriter out = new ByteWriter().u64(table).vint(segments.size());
        segments.forEach((segment, token) -> SyncCodec.writeToken(out.vint(segment), token));
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(out.u32(checksum(out.toByteArray(), 0)).toByteArray());
    }

    /** Throws a {@code ProblemException} if the text is no token. */
    static SyncToken parse(String field, String text) {
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(text);
            ByteReader in = new ByteReader(bytes);
            SyncToken token = new SyncToken(in.u64(), new TreeMap<>());
            for (int count = in.vint(Integer.MAX_VALUE); count > 0; count--) {
                token.segments.put(in.vint(Integer.MAX_VALUE), SyncCodec.readToken(in));
            }
            if (in.u32() != checksum(bytes, Integer.BYTES)) {
                throw in.malformed("wrong checksum");
            }
            in.end();
            return token;
        } catch (MalformedBytesException | IllegalArgumentException e) {
            throw Problem.field(field, "The value is not the token of a response.")
                    .exception();
        }
    }

    private static long checksum(byte[] bytes, int trailing) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - trailing);
        return crc.getValue();
    }
}
