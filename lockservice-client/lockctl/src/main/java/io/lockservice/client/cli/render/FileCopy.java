package io.lockservice.client.cli.render;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.api.NodeKind;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.node.Contents;
import io.lockservice.client.watch.TreeCache;
import io.lockservice.client.watch.TreeListener;
import io.lockservice.client.watch.TreeUpdate;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The text of a file, or of the files below a directory, kept up to date until the client is closed. */
final class FileCopy extends Outage implements TreeListener {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private final String name;
    private final TreeCache copy;
    private final Runnable changed;

    /** {@code changed} runs on the client's loop. */
    FileCopy(LockServiceClient client, String name, Runnable changed) {
        super(name);
        this.name = name;
        this.changed = changed;
        try {
            this.copy = TreeCache.of(client, name);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.of(wrong);
        }
        copy.addListener(this);
    }

    /** See {@link TreeCache#start}. */
    Future<Void> start() {
        return copy.start();
    }

    @Override
    public void changed(TreeUpdate update) {
        changed.run();
    }

    boolean isDirectory() {
        return copy.get(name).filter(node -> !isFile(node)).isPresent();
    }

    /** Empty if there is no such file. */
    Optional<String> text() {
        return copy.get(name).filter(FileCopy::isFile).map(FileCopy::decoded);
    }

    /** The readable files below, by their paths in the directory. */
    Map<String, String> files() {
        Map<String, String> files = new TreeMap<>();
        copy.snapshot().forEach((below, node) -> {
            if (isFile(node) && below.length() > name.length()) {
                files.put(below.substring(name.length() + 1), decoded(node));
            }
        });
        return files;
    }

    private static boolean isFile(Contents node) {
        return node.stat().kind() == NodeKind.FILE;
    }

    /** Bytes that are not UTF-8 become a character that no plain word has. */
    private static String decoded(Contents file) {
        String decoded = new String(file.content().bytes(), UTF_8);
        return decoded.startsWith(BYTE_ORDER_MARK) ? decoded.substring(1) : decoded;
    }
}
