package io.nexus.server.radius.transport;

import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.net.Inet4Address;
import java.net.InetSocketAddress;

/** Passes the endpoint's packets and drops to the counters of the RADIUS report. */
public final class CountingListener implements PacketMonitor.Listener {
    private final RadiusCounters counters;

    public CountingListener(RadiusCounters counters) {
        this.counters = counters;
    }

    @Override
    public void received(ClientPacket request) {
        counters.received(text(request.source()));
    }

    @Override
    public void dropped(DropCause cause, InetSocketAddress sender) {
        counters.dropped(text(sender), cause.label());
    }

    /** Returns the form of RFC 5952, which the BNGs' sources have in the report. */
    private static String text(InetSocketAddress sender) {
        String text = sender.getAddress().getHostAddress();
        if (sender.getAddress() instanceof Inet4Address) {
            return text;
        }
        Parsed<Prefix> parsed = AddressText.parseAddress(text);
        return parsed.isOk() ? parsed.get().address() : text;
    }
}
