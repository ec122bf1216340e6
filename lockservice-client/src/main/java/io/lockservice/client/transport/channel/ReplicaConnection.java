package io.lockservice.client.transport.channel;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection to one address. It opens a channel on demand, or uses HTTP for a minute if the replica does not
 * support channels. When the client gets a new token, it opens a new channel, and the old channel ends after its calls
 * have ended. This class must be used only on the client's event loop.
 *
 * <p>The address may lead to several replicas, so after {@link #reopen} a new channel competes with the existing ones.
 * The first channel to open takes the new calls, and the other channels that are still opening are closed. The first
 * channel to deliver a successful response is kept, and the others are retired.
 */
final class ReplicaConnection implements ClientChannel.Owner {
    private static final long HTTP_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Address address;
    private final ChannelLoop loop;
    private final ChannelSettings settings;
    private final Dialer dialer;
    private final Transport http;
    private final Supplier<Future<?>> leave;
    private final Set<ClientChannel> open = new LinkedHashSet<>();

    /** The channels that may take new calls now or later. There is more than one only while they compete. */
    private final Set<ClientChannel> candidates = new LinkedHashSet<>();

    private @Nullable ClientChannel channel;
    private @Nullable String authorization;
    private boolean byHttp;
    private long httpSinceNanos;

    /** The cell ID that a channel to this address has rejected within the last minute, or null. */
    private @Nullable String rejectedCellId;

    private long rejectedNanos;

    ReplicaConnection(
            Address address,
            ChannelLoop loop,
            ChannelSettings settings,
            Dialer dialer,
            Transport http,
            Supplier<Future<?>> leave) {
        this.leave = leave;
        this.address = address;
        this.loop = loop;
        this.settings = settings;
        this.dialer = dialer;
        this.http = http;
    }

    /**
     * Sends a call.
     *
     * @param current the {@code Authorization} header of the call; null for none
     */
    void send(Call call, RequestMessages messages, @Nullable String current, Promise<Response> promise) {
        byHttp = byHttp && loop.nanoTime() - httpSinceNanos < HTTP_NANOS;
        if (rejectedCellId != null && loop.nanoTime() - rejectedNanos >= HTTP_NANOS) {
            rejectedCellId = null;
        }
        if (byHttp
                || (rejectedCellId != null
                        && rejectedCellId.equals(call.headers().get(Call.CELL_ID)))) {
            sendOverHttp(call, promise);
            return;
        }
        if (!Objects.equals(authorization, current)) {
            authorization = current;
            forgetChannels();
        }
        if (channel != null) {
            channel.send(call, messages, promise);
        } else {
            ClientChannel opening = new ClientChannel(address, loop, settings, this);
            open.add(opening);
            candidates.add(opening);
            channel = opening;
            opening.send(call, messages, promise);
            dialer.dial(address, current, opening);
        }
    }

    /**
     * Switches to HTTP, because a channel stays connected to one replica. With HTTP, a proxy in front of several cells
     * can choose again for each attempt.
     */
    @Override
    public void rejectedCellId(Call rejected) {
        rejectedCellId = rejected.headers().get(Call.CELL_ID);
        rejectedNanos = loop.nanoTime();
        forgetChannels();
    }

    private void forgetChannels() {
        candidates.clear();
        channel = null;
    }

    /** Makes the next call open an additional channel. */
    void reopen() {
        channel = null;
    }

    @Override
    public void opened(ClientChannel ready) {
        if (candidates.contains(ready)) {
            channel = ready;
            competitorsOf(ready).forEach(each -> each.replaceWith(ready));
        }
    }

    @Override
    public void served(ClientChannel serving) {
        if ((channel == serving && candidates.size() == 1) || !candidates.contains(serving)) {
            return;
        }
        byHttp = false;
        opened(serving);
        for (ClientChannel loser : competitorsOf(serving)) {
            candidates.remove(loser);
            // Retire the channel only after the response is delivered. Otherwise the call would be retried because its
            // other attempt has failed.
            loop.later(0, () -> loser.retire("has responded on another channel"));
        }
    }

    private List<ClientChannel> competitorsOf(ClientChannel one) {
        return candidates.stream().filter(each -> each != one).toList();
    }

    void close() {
        List.copyOf(open).forEach(ClientChannel::close);
    }

    @Override
    public void ended(ClientChannel ended, boolean atFault, String why) {
        open.remove(ended);
        retired(ended);
        if (atFault) {
            byHttp = true;
            httpSinceNanos = loop.nanoTime();
            PlainLog.of(ReplicaConnection.class)
                    .log(System.Logger.Level.DEBUG, "calls use HTTP for a minute: " + address + " " + why);
        }
    }

    @Override
    public void retired(ClientChannel silent) {
        candidates.remove(silent);
        channel = channel == silent ? null : channel;
    }

    @Override
    public void draining(ClientChannel old) {
        leave.get().onComplete(_ -> loop.execute(() -> old.retire("is stopping")));
    }

    @Override
    public void sendOverHttp(Call call, Promise<Response> promise) {
        http.send(call).onComplete(promise);
    }
}
