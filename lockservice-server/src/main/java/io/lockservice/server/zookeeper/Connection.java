package io.lockservice.server.zookeeper;

import io.lockservice.check.Check;
import io.lockservice.share.FairLimiter;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One TCP connection. It cuts the bytes into frames, limits the memory that they take, and ends when one of its parts says so. */
final class Connection implements Conversation.Inflow {
    private static final Logger LOG = System.getLogger(ZooKeeperPort.class.getName());

    private static final int MOST_FIRST_BYTES = 256;
    private static final long FIRST_FRAME_NANOS = 10_000_000_000L;
    private static final int READ_BYTES = 16 << 10;

    /** What the limit of connections allows for anyway. */
    private static final int FREE_BYTES = 4 << 10;

    /** Reading pauses while the open requests take this much. */
    private static final int OPEN_BYTES = 64 << 10;

    /** What Vert.x may read before a pause takes effect. */
    private static final int PAUSED_BYTES = 18 * READ_BYTES;

    /** What a connection needs of the server. */
    interface Host {
        /** The reply to a four-letter word, or null if these bytes are none. */
        @Nullable
        String answer(int word);

        /** Whether this replica has had no leader for so long that clients are better off elsewhere. */
        boolean isCutOff();

        /** The connection now has this session. */
        void opened(Connection connection, String session);

        /** The connection has ended. {@code session} is null if it never had one. */
        void closed(Connection connection, @Nullable String session, Hangup cause);
    }

    private final Port port;
    private final Host host;
    private final NetSocket socket;
    private final Guest guest;
    private final Link link;
    private final Outflow out;
    private final FairLimiter.Part memory;
    private final long openedNanos = System.nanoTime();
    private @Nullable Buffer rest;
    private @Nullable Handshake handshake;
    private @Nullable Conversation conversation;
    private @Nullable String session;

    /** The frames that a client sends before it has its session. */
    private final List<byte[]> early = new ArrayList<>(0);

    private long earlyBytes;
    private boolean isPaused;
    private boolean isClosed;

    /** {@code line} differs from that of all other connections. */
    Connection(Port port, Host host, NetSocket socket, Guest guest, long line) {
        this.port = port;
        this.host = host;
        this.socket = socket;
        this.guest = guest;
        link = new Link(port, guest, line, this::guard);
        out = new Outflow(port, socket, guest.tenant(), () -> guard(this::advance), this::close);
        memory = port.requests().part(guest.tenant());
    }

    void start() {
        ((ConnectionBase) socket)
                .channel()
                .config()
                .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 1024, READ_BYTES).maxMessagesPerRead(2));
        SslHandler tls = ((ConnectionBase) socket).channel().pipeline().get(SslHandler.class);
        if (tls != null) {
            // Netty would join the frames that Outflow keeps apart.
            tls.setWrapDataSize(0);
        }
        socket.handler(bytes -> guard(() -> received(bytes)));
        socket.exceptionHandler(cause -> close(new Hangup(String.valueOf(cause), false)));
        socket.closeHandler(closed -> close(new Hangup("the client has left", false)));
    }

    String address() {
        return String.valueOf(socket.remoteAddress());
    }

    /** A mistake here must end only this connection. The action may run within a turn of the replica. */
    private void guard(Runnable action) {
        try {
            if (!isClosed) {
                action.run();
            }
        } catch (Hangup hangup) {
            close(hangup);
        } catch (RuntimeException mistake) {
            LOG.log(Level.ERROR, "could not serve the ZooKeeper client " + address(), mistake);
            close(new Hangup("a mistake in this program", false));
        }
    }

    private void received(Buffer more) {
        Buffer bytes = rest == null ? more : rest.appendBuffer(more);
        int at = 0;
        while (!isClosed && bytes.length() - at >= Integer.BYTES) {
            int length = bytes.getInt(at);
            String answer = handshake == null ? host.answer(length) : null;
            if (answer != null) {
                out.add(Buffer.buffer(answer));
                out.end();
                return;
            }
            checkLength(length);
            if (bytes.length() - at - Integer.BYTES < length) {
                break;
            }
            at += Integer.BYTES + length;
            frame(bytes.getBytes(at - length, at));
        }
        if (at > 0 || rest == null) {
            rest = at == bytes.length() ? null : Buffer.buffer(bytes.getBytes(at, bytes.length()));
        }
        advance();
    }

    private void checkLength(int length) {
        if (handshake == null && (length < 0 || length > MOST_FIRST_BYTES)) {
            throw new Hangup("the client does not speak ZooKeeper's protocol, or uses TLS where this port does not");
        } else if (length < 0 || length > port.mostFrameBytes()) {
            throw new Hangup("a request of " + Integer.toUnsignedString(length) + " bytes is longer than "
                    + port.mostFrameBytes() + "; send less, or raise files.maxContentBytes");
        }
    }

    private void frame(byte[] frame) {
        port.traffic().countReceived();
        if (conversation != null) {
            conversation.received(frame);
        } else if (handshake != null) {
            early.add(frame);
            earlyBytes += 64 + frame.length;
        } else if (host.isCutOff()) {
            throw new Hangup("this replica has no leader", false);
        } else {
            handshake = new Handshake(port, link, guest, new FrameReader(frame), this::shaken);
            handshake.begin(address());
        }
    }

    private void shaken(Handshake.@Nullable Opened opened) {
        Handshake done = Check.present(handshake, "the handshake that has ended");
        if (opened == null) {
            out.add(done.reply(0));
            out.end();
            return;
        }
        Conversation begun = new Conversation(port, link, guest, out, opened, this);
        conversation = begun;
        session = opened.session();
        host.opened(this, opened.session());
        out.add(done.reply(begun.lease().timeoutMs()));
        begun.lease().heard();
        early.forEach(begun::received);
        early.clear();
        earlyBytes = 0;
        advance();
    }

    private void advance() {
        if (conversation == null) {
            account();
        } else {
            conversation.advance();
        }
    }

    /** A buffer that grows takes up to twice its length. */
    @Override
    public void account() {
        if (isClosed) {
            return;
        }
        long openBytes = conversation == null ? earlyBytes : conversation.openBytes();
        boolean pauses = openBytes >= (isPaused ? OPEN_BYTES / 2 : OPEN_BYTES);
        long needed = openBytes + (rest == null ? 0 : 2L * rest.length()) + (pauses ? PAUSED_BYTES : 0);
        long more = Math.max(0, needed - FREE_BYTES) - memory.amount();
        if (more < 0) {
            memory.give(-more);
        } else if (more > 0 && !take(more)) {
            throw new Hangup("the open requests take all the heap that they may have; give the replica more");
        }
        if (pauses != isPaused) {
            isPaused = pauses;
            if (pauses) {
                socket.pause();
            } else {
                socket.resume();
            }
        }
    }

    @Override
    public boolean isPaused() {
        return isPaused;
    }

    /** A request that is alone may be larger than the whole room. */
    private boolean take(long more) {
        if (port.requests().used() > memory.amount()) {
            return memory.take(more);
        }
        memory.force(more);
        return true;
    }

    /** Ends the connection if it should not go on. */
    void check(long nowNanos) {
        if (!guest.isProven()) {
            close(new Hangup("the client's certificate has expired or was withdrawn"));
        } else if (conversation == null
                ? nowNanos - openedNanos > FIRST_FRAME_NANOS
                : conversation.lease().isSilent(nowNanos)) {
            close(new Hangup("the client is silent", false));
        }
    }

    void close(Hangup cause) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        link.close();
        if (conversation != null) {
            conversation.close();
        }
        out.close();
        memory.giveAll();
        rest = null;
        guest.leave();
        // Vert.x would wait until the client has read everything, which it may never do.
        ((ConnectionBase) socket).channel().flush();
        ((ConnectionBase) socket).channel().pipeline().firstContext().close().addListener(closed -> {});
        host.closed(this, session, cause);
    }
}
