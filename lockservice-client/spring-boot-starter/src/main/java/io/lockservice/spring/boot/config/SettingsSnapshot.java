package io.lockservice.spring.boot.config;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Pending;
import io.lockservice.client.Problems;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings files at one moment. Reading them needs no session and leaves no cache entry, so no writer waits for it.
 *
 * @param files those that exist, by name
 */
record SettingsSnapshot(Map<String, Version> files) {
    static final SettingsSnapshot EMPTY = new SettingsSnapshot(Map.of());

    private static final int MAX_ROUNDS = 100;

    /** The content is compared too, because a cell that was restored or created again can repeat a tag. */
    record Version(@Nullable String tag, Buffer content) {}

    /**
     * Reads until two rounds agree, so that a transaction shows whole or not at all. A transaction of reads would need the right
     * to write, and would go through the log.
     */
    static SettingsSnapshot read(LockServiceClient client, Collection<String> names) throws InterruptedException {
        SettingsSnapshot before = readOnce(client, names);
        for (int round = 1; round < MAX_ROUNDS; round++) {
            SettingsSnapshot now = readOnce(client, names);
            if (now.equals(before)) {
                return now;
            }
            before = now;
        }
        throw new SettingsException(
                "the files " + before.files.keySet() + " change faster than they can be read",
                "Stop the program that keeps writing them");
    }

    private static SettingsSnapshot readOnce(LockServiceClient client, Collection<String> names)
            throws InterruptedException {
        Map<String, Pending<Response>> reads = new LinkedHashMap<>();
        names.forEach(name -> reads.put(name, client.begin(Operation.get(Paths.file(name)))));
        Map<String, Version> files = new LinkedHashMap<>();
        try {
            for (Map.Entry<String, Pending<Response>> read : reads.entrySet()) {
                Version version = version(read.getValue());
                if (version != null) {
                    files.put(read.getKey(), version);
                }
            }
        } finally {
            reads.values().forEach(Pending::cancel);
        }
        return new SettingsSnapshot(files);
    }

    private static @Nullable Version version(Pending<Response> read) throws InterruptedException {
        try {
            Response file = read.await();
            return new Version(file.header("ETag"), file.body());
        } catch (RuntimeException failure) {
            // An ACL rule for a file that does not exist yet leaves a directory of its name.
            if (Problems.isCode(failure, ProblemCode.NO_SUCH_NODE)
                    || Problems.isCode(failure, ProblemCode.NOT_A_FILE)) {
                return null;
            }
            throw failure;
        }
    }

    /** The names of the files that were created, written or deleted since {@code earlier}. */
    List<String> changedSince(SettingsSnapshot earlier) {
        return Stream.of(files.keySet(), earlier.files.keySet())
                .flatMap(Set::stream)
                .distinct()
                .filter(name -> !Objects.equals(files.get(name), earlier.files.get(name)))
                .toList();
    }
}
