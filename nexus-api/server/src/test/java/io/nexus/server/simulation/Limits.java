package io.nexus.server.simulation;

import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/** The exemptions from safety that one {@link FaultSchedule} needs. Each method returns null if none applies. */
interface Limits extends Observer {
    /** A connection begins to use the address. Its Access-Accept may have been under way for seconds. */
    default void began(AddressUse use) {}

    /** The new connection has got an address that is in use. */
    default @Nullable Exemption ofDuplicate(AddressUse earlier, Connection later) {
        return null;
    }

    /** The address is in use and has no lease any more. */
    @Nullable
    Exemption ofLeaseEnd(AddressUse use, @Nullable UnitRow row);

    /** A report gets no answer. */
    @Nullable
    Exemption ofSilence(Packet report);

    /** The answer to a re-authentication does not confirm the connection's addresses. */
    default @Nullable Exemption ofReauthentication(Connection connection, Login login, Answer answer) {
        return null;
    }
}
