package io.lockservice.zookeeper.copy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Passes connections on to a server, and lets a test act before each request. */
final class Relay implements AutoCloseable {
    interface Hook {
        /** Gets the type of the request and its bytes as text. Returns false to cut the connection, just after that request. */
        boolean before(int type, String request) throws Exception;
    }

    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    private volatile boolean hidesCounts;

    private interface Task {
        void run() throws Exception;
    }

    Relay(String server, Hook hook) throws IOException {
        int serverPort = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
        start(() -> {
            while (true) {
                Socket client = port.accept();
                Socket upstream = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                sockets.addAll(List.of(client, upstream));
                client.setTcpNoDelay(true);
                upstream.setTcpNoDelay(true);
                start(() -> {
                    try (client) {
                        upstream.getInputStream().transferTo(client.getOutputStream());
                    }
                });
                start(() -> {
                    try (client;
                            upstream) {
                        pass(client, upstream, hook);
                    }
                });
            }
        });
    }

    /** Lets a cell seem to lack {@link Address#COUNTS}, so that the copy raises counts one by one. */
    void hideCounts() {
        hidesCounts = true;
    }

    private void pass(Socket client, Socket upstream, Hook hook) throws Exception {
        DataInputStream in = new DataInputStream(client.getInputStream());
        boolean goesOn = true;
        for (boolean isHandshake = true; goesOn; isHandshake = false) {
            int length = in.readInt();
            if (length > 1 << 24) {
                // It is a four-letter word.
                return;
            }
            byte[] frame = new byte[length];
            in.readFully(frame);
            goesOn = isHandshake
                    || hook.before(
                            ByteBuffer.wrap(frame).getInt(Integer.BYTES),
                            new String(frame, StandardCharsets.ISO_8859_1));
            int counts = hidesCounts ? new String(frame, StandardCharsets.ISO_8859_1).indexOf(Address.COUNTS) : -1;
            if (counts >= 0) {
                frame[counts + Address.COUNTS.length() - 1]++;
            }
            upstream.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                            .putInt(frame.length)
                            .put(frame)
                            .array());
        }
    }

    private void start(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // One end has closed its connection.
            } catch (Exception | AssertionError failed) {
                failures.add(failed);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    /** Fails the test if the hook has failed. */
    @Override
    public void close() throws IOException {
        port.close();
        for (Socket each : sockets) {
            each.close();
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.get(0));
        }
    }
}
