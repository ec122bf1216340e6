package io.lockservice.server.security;

import io.lockservice.check.Check;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The last good keys of one issuer, in memory and on disk. Nimbus has caches too, but they block their callers, refuse them at the rate
 * limit, and end with the process.
 *
 * <p>Threading: any thread. Each issuer has a thread for its fetches, so a slow one delays nothing else.
 */
final class FetchedKeys {
    /** The least time between two fetches. Anybody can ask for one, with a forged token. */
    static final long PAUSE_MS = 3_000;

    static final int MAX_WAITERS = 256;

    private static final Logger LOG = System.getLogger(Jwts.class.getName());
    private static final long RETRY_MS = 15_000;

    /** A token without a {@code kid} is checked against each key. */
    private static final int MAX_KEYS = 256;

    private final KeyDownload download;
    private final URI address;
    private final BlockingQueue<CompletableFuture<Boolean>> waiters = new ArrayBlockingQueue<>(MAX_WAITERS);
    private volatile IssuerKeys keys = new IssuerKeys(List.of(), List.of());
    private volatile @Nullable String failure;
    private volatile boolean isClosed;
    private @Nullable Thread thread;
    private byte[] stored = {};

    FetchedKeys(KeyDownload download) {
        this.download = download;
        this.address = download.source().address();
    }

    IssuerKeys value() {
        return keys;
    }

    /** Whether the last fetch has failed. */
    boolean isFailing() {
        return failure != null;
    }

    /** Reads the keys that are stored in {@code file}, and begins to fetch. Blocks, but does not wait for the issuer. */
    synchronized void start(Path file) {
        try {
            if (Files.exists(file)) {
                stored = Files.readAllBytes(file);
                keys = IssuerKeys.parse(stored);
            }
        } catch (IOException | IllegalArgumentException damaged) {
            LOG.log(Level.WARNING, "{0} cannot be read, so JWTs need a fetch from {1} first", file, address);
        }
        thread = Thread.ofPlatform()
                .daemon()
                .name("keys-of-" + address.getHost())
                .unstarted(() -> run(file));
        thread.start();
    }

    /** Asks for a fetch that begins after this call. The result says whether it has succeeded, and is false at once if too many wait. */
    CompletableFuture<Boolean> fetchSoon() {
        CompletableFuture<Boolean> waiter = new CompletableFuture<>();
        return waiters.offer(waiter) ? waiter : CompletableFuture.completedFuture(false);
    }

    /** Ends the fetches. Nothing is written to the file afterwards. */
    synchronized void close() {
        isClosed = true;
        if (thread != null) {
            thread.interrupt();
        }
    }

    private void run(Path file) {
        List<CompletableFuture<Boolean>> served = new ArrayList<>();
        try {
            while (!isClosed) {
                waiters.drainTo(served);
                fetch(file);
                served.forEach(each -> each.complete(!isFailing()));
                served.clear();
                Thread.sleep(PAUSE_MS);
                long refreshMs = download.source().refreshMs();
                long nextMs = isFailing() ? Math.min(RETRY_MS, refreshMs) : refreshMs;
                CompletableFuture<Boolean> first = waiters.poll(nextMs - PAUSE_MS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    served.add(first);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void fetch(Path file) {
        try {
            byte[] document = download.keys();
            IssuerKeys next = parse(document);
            if (isFailing()
                    || !next.hashes().equals(keys.hashes())
                    || !next.leftOut().equals(keys.leftOut())) {
                LOG.log(
                        next.usable().isEmpty() ? Level.WARNING : Level.INFO,
                        "fetched the keys for JWTs from {0}: {1} usable{2}",
                        address,
                        next.usable().size(),
                        next.leftOut().stream().map(why -> "; " + why).collect(Collectors.joining()));
            }
            store(file, document);
            keys = next;
            failure = null;
        } catch (IOException | RuntimeException failed) {
            String why = String.valueOf(failed.getMessage());
            if (!why.equals(failure) && !isClosed) {
                LOG.log(
                        Level.WARNING,
                        "cannot fetch the keys for JWTs from {0}, and keeps the {1} that it has: {2}",
                        address,
                        keys.usable().size(),
                        why);
            }
            failure = why;
        }
    }

    private static IssuerKeys parse(byte[] document) throws IOException {
        try {
            IssuerKeys parsed = IssuerKeys.parse(document);
            if (parsed.usable().size() + parsed.leftOut().size() > MAX_KEYS) {
                throw new IOException("the response has more than " + MAX_KEYS + " keys");
            }
            return parsed;
        } catch (IllegalArgumentException wrong) {
            throw new IOException("the response is no JWKS; check the address", wrong);
        }
    }

    /** A full disk must not keep new keys from counting. The next fetch stores them. */
    private synchronized void store(Path file, byte[] document) {
        if (isClosed || Arrays.equals(document, stored)) {
            return;
        }
        try {
            DurableFiles.makeDirectory(Check.present(file.getParent(), "a file is in a directory"));
            DurableFiles.replace(file, document);
            stored = document;
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot store the keys for JWTs in {0}: {1}", file, FileFailure.reason(failed));
        }
    }
}
