package io.lockservice.server.metrics;

import java.util.concurrent.atomic.LongAdder;

/** Metrics of the WebSocket channels. Any thread. */
final class ChannelMeters {
    private final LongAdder open = new LongAdder();
    private final LongAdder refused = new LongAdder();

    ChannelMeters(MeterRegistrar register) {
        register.gauge("lockservice.http.channels", "channels", "Open channels", open::sum);
        register.counter(
                "lockservice.http.channel.refused",
                "messages",
                "Invalid messages of clients, or messages beyond the window. Each closes its channel",
                refused::sum);
    }

    void opened() {
        open.increment();
    }

    void closed() {
        open.decrement();
    }

    void refused() {
        refused.increment();
    }
}
