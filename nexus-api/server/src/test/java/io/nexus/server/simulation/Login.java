package io.nexus.server.simulation;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a line to connect.
 *
 * @param unit the number of the BNG's PPP interface
 * @param port the attributes that name the BNG, the line and the device
 * @param sessionId of the first accounting session
 * @param staticAddress what the users file of FreeRADIUS adds to the reply, or null
 * @param namedAddress the Framed-IP-Address of the request, or null
 * @param releasedConfiguration see {@link Isp}
 */
record Login(
        Bng bng,
        int unit,
        Map<String, String> port,
        String userName,
        String sessionId,
        @Nullable String staticAddress,
        @Nullable String namedAddress,
        long sentMillis,
        boolean releasedConfiguration) {
    /** @param link 0, or the number of a further link of a bundle */
    static Login of(Run run, AccessLine line, Bng bng, int link) {
        int unit = bng.openPort();
        String realm = line.random.chance(0.1) ? Isp.REALM.toUpperCase(Locale.ROOT) : Isp.REALM;
        return new Login(
                bng,
                unit,
                bng.portAttributes(line, unit, link),
                line.user() + "@" + realm,
                bng.sessionIdForLogin(line),
                link == 0 ? line.staticAddress() : null,
                bng.hintFor(line),
                run.loop().now(),
                run.isp().releasedConfiguration());
    }

    /** The request with which the BNG authenticates the login's session again. */
    Login repeatedAt(long millis, Map<String, String> currentPort, @Nullable String address) {
        return new Login(
                bng, unit, currentPort, userName, sessionId, staticAddress, address, millis, releasedConfiguration);
    }

    VisibleLine visible() {
        return VisibleLine.of(bng, accessRequest(), releasedConfiguration);
    }

    Map<String, String> accessRequest() {
        Map<String, String> attributes = new TreeMap<>(port);
        attributes.put("User-Name", userName);
        if (bng.profile.sessionIdInLogin()) {
            attributes.put("Acct-Session-Id", sessionId);
        }
        if (namedAddress != null) {
            attributes.put(Answer.IPV4, namedAddress);
        }
        if (staticAddress != null) {
            attributes.put("reply:" + Answer.IPV4, staticAddress);
        }
        // The Request Authenticator, which only retransmissions repeat.
        attributes.put("Packet-Authentication-Vector", "0x" + HexFormat.of().toHexDigits(sentMillis << 16 | unit));
        return attributes;
    }
}
