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
 * The connection to one address: a channel that is opened when it is needed, or HTTP for a minute if the replica does not support
 * channels. After the client got a new token, a new channel is opened with it, and the former one ends when its calls have
 * ended. Confined to the loop.
 *
 * <p>Several replicas may stand behind the address. So after {@link #reopen}, a new channel competes with the former ones. The first that
 * opens takes the new calls, and ends the other openings. The first that brings a successful reply stays, and the others retire.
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

    /** The channels that may take new calls, now or again. There are several only while they compete. */
    private final Set<ClientChannel> rivals = new LinkedHashSet<>();

    private @Nullable ClientChannel channel;
    private @Nullable String authorization;
    private boolean byHttp;
    private long httpSinceNanos;

    /** The id of a cell that a channel to this address has refused within the last minute. */
    private @Nullable String refusedCellId;

    private long refusedNanos;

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
        if (refusedCellId != null && loop.nanoTime() - refusedNanos >= HTTP_NANOS) {
            refusedCellId = null;
        }
        if (byHttp
                || (refusedCellId != null && refusedCellId.equals(call.headers().get(Call.CELL_ID)))) {
            otherwise(call, promise);
            return;
        }
        promise.future().onSuccess(response -> {
            if (response.isWhole() && response.refusesCellId()) {
                leaveOtherCell(call);
            }
        });
        if (!Objects.equals(authorization, current)) {
            authorization = current;
            forgetChannels();
        }
        if (channel != null) {
            channel.send(call, messages, promise);
        } else {
            ClientChannel opening = new ClientChannel(address, loop, settings, this);
            open.add(opening);
            rivals.add(opening);
            channel = opening;
            opening.send(call, messages, promise);
            dialer.dial(address, current, opening);
        }
    }

    /** A channel stays with its replica. By HTTP, a proxy with several cells behind it can choose again for each attempt. */
    private void leaveOtherCell(Call refused) {
        refusedCellId = refused.headers().get(Call.CELL_ID);
        refusedNanos = loop.nanoTime();
        forgetChannels();
    }

    private void forgetChannels() {
        rivals.clear();
        channel = null;
    }

    /** Lets the next call open a further channel. */
    void reopen() {
        channel = null;
    }

    @Override
    public void opened(ClientChannel ready) {
        if (rivals.contains(ready)) {
            channel = ready;
            rivalsOf(ready).forEach(each -> each.giveWayTo(ready));
        }
    }

    @Override
    public void served(ClientChannel serving) {
        if ((channel == serving && rivals.size() == 1) || !rivals.contains(serving)) {
            return;
        }
        byHttp = false;
        opened(serving);
        for (ClientChannel loser : rivalsOf(serving)) {
            rivals.remove(loser);
            // Only after the reply, or its call would be repeated because its other attempt has failed.
            loop.later(0, () -> loser.retire("has responded on another channel"));
        }
    }

    private List<ClientChannel> rivalsOf(ClientChannel one) {
        return rivals.stream().filter(each -> each != one).toList();
    }

    void close() {
        List.copyOf(open).forEach(ClientChannel::close);
    }

    @Override
    public void over(ClientChannel ended, boolean atFault, String why) {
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
        rivals.remove(silent);
        channel = channel == silent ? null : channel;
    }

    @Override
    public void draining(ClientChannel old) {
        leave.get().onComplete(_ -> loop.execute(() -> old.retire("is stopping")));
    }

    @Override
    public void otherwise(Call call, Promise<Response> promise) {
        http.send(call).onComplete(promise);
    }
}
