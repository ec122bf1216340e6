package io.lockservice.client.service;

import io.lockservice.CellFile;
import io.lockservice.Listener;
import io.lockservice.LockService;
import io.lockservice.Subscription;
import io.lockservice.WriteOption;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Pending;
import io.lockservice.client.Session;
import io.lockservice.client.calls.AnyRequest;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.pages.Pages;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.node.Contents;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.watch.NodeChange;
import io.lockservice.client.watch.TreeCache;
import io.lockservice.client.watch.TreeUpdate;
import io.lockservice.spi.Options;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Implements the file calls and the raw requests of a {@code LockService}. This class must be used only on the client's event loop. */
record Files(Calls calls, SessionKeeper sessions) {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    Pending<Optional<CellFile>> read(String name) {
        ApiCall<Optional<CellFile>> read = NodeApi.readFile(checked(name))
                .inFilesView()
                .raw()
                .map(reply -> Optional.of(new CellFile(
                        reply.value().getBytes(),
                        // A compressing proxy marks the entity tag as weak.
                        Objects.requireNonNullElse(reply.entityTag(), "").replace("W/", ""))));
        return orIfMissing(client().call(read), Optional.empty());
    }

    Pending<String> write(String name, Buffer content, List<WriteOption> options) {
        Options.Ephemeral claim = claimIn(options);
        boolean isEphemeral = claim != null;
        ApiCall<String> write = with(
                NodeApi.writeFileForTag(checked(name), content, isEphemeral).inFilesView(),
                isEphemeral
                        ? options.stream()
                                .filter(each -> !(each instanceof Options.Ephemeral))
                                .toList()
                        : options);
        WriteFence fence = fenceIn(options);
        if (!isEphemeral || !calls.claims.isLost(name)) {
            calls.claims.requireNoneLost();
        }
        if (claim == null) {
            return fence.send(write, client()::call);
        }
        // Applications use ephemeral files to claim names, so the write must not replace an existing file.
        ApiCall<String> creation = write.ifAbsent();
        AtomicBoolean isCancelled = new AtomicBoolean();
        Future<Pending<String>> sent = calls.claims
                .deleteLeftover(name)
                .compose(_ -> sessions.current())
                // A client that is closing does not open a new session.
                .recover(failure -> Future.failedFuture(calls.isClosing() ? Failures.closed() : failure))
                .map(session -> isCancelled.get()
                        ? Pending.<String>failed(Failures.closed())
                        : fence.send(creation, session::call).map(version -> {
                            calls.claims.add(name, session, claim.onLost());
                            return version;
                        }));
        Pending<String> created = new Pending<>(sent.compose(Pending::future), () -> {
            isCancelled.set(true);
            sent.onSuccess(Pending::cancel);
        });
        return Failures.advising(
                created,
                ProblemCode.GENERATION_MISMATCH,
                "the name is taken, so choose another one or wait until its file is gone. To update your own file, omit ephemeral()");
    }

    Pending<List<String>> list(String directory) {
        Checked.nodeOrRoot("a file", directory);
        Pending<List<Stat>> children =
                Pages.all(client()::call, NodeApi.listChildren(directory).inFilesView(), NodeApi.Children::children);
        return orIfMissing(
                children.map(all -> all.stream()
                        .map(each -> each.name().substring(each.name().lastIndexOf('/') + 1))
                        .toList()),
                List.of());
    }

    Pending<Boolean> delete(String name, List<WriteOption> options) {
        if (options.contains(WriteOption.ifMissing())) {
            throw new IllegalArgumentException("a deletion cannot have the option ifMissing");
        }
        ApiCall<Boolean> deletion =
                NodeApi.deleteNode(checked(name), false).inFilesView().map(_ -> true);
        ApiCall<Boolean> conditional = with(deletion, options);
        WriteFence fence = fenceIn(options);
        Pending<Boolean> deleted;
        if (calls.claims.isLost(name)) {
            deleted = new Pending<>(calls.claims.deleteLeftover(name), () -> {});
        } else {
            // The cell refuses a call in an expired session, so a paused process cannot delete its successor's file.
            Session owner = calls.claims.ownerOf(name);
            if (owner == null) {
                calls.claims.requireNoneLost();
            }
            deleted = orIfMissing(
                    Failures.advising(
                            fence.send(conditional, owner == null ? client()::call : owner::call),
                            ProblemCode.NOT_EMPTY,
                            "first delete the files and release the locks below it"),
                    false);
        }
        calls.claims.endsWith(name, deleted.future());
        return deleted;
    }

    Pending<String> request(String method, String path, String json, List<WriteOption> options) {
        ApiCall<String> request = AnyRequest.of(method, path, json);
        if (request.operation().isWrite()) {
            calls.claims.requireNoneLost();
        }
        return fenceIn(options).send(with(request, options), client()::call);
    }

    Pending<Subscription> watch(String name, Listener<Optional<CellFile>> listener) {
        TreeCache cache = TreeCache.of(client(), checked(name));
        StateSubscription<Optional<CellFile>> changes =
                new StateSubscription<>(calls, "the watch of " + name, listener, cache::shutdown);
        cache.addListener(
                _ -> changes.offer(cache.get(name).filter(Files::isFile).map(Files::fileOf)));
        AtomicBoolean hasWarned = new AtomicBoolean();
        cache.addListener(update -> {
            if (showsDirectory(cache, name, update) && !hasWarned.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        name
                                + " has become a directory, which watch reports as a missing file; use watchDirectory for the files below it");
            }
        });
        // Read the file first, because a read rejects a directory. The cache would load the directory's whole tree
        // instead.
        return changes.begin(() -> read(name).future().compose(_ -> cache.start()));
    }

    /**
     * Returns whether the watched name is a directory with real contents. Nodes that exist only as locks are ephemeral and have no owner.
     */
    private static boolean showsDirectory(TreeCache cache, String name, TreeUpdate update) {
        return cache.get(name)
                        .filter(top -> top.stat().kind() == NodeKind.DIRECTORY)
                        .isPresent()
                && update.changes().stream()
                        .map(NodeChange::after)
                        .anyMatch(node -> node != null
                                && (!node.stat().ephemeral() || node.stat().owner() != null));
    }

    Pending<Subscription> watchDirectory(String directory, Listener<SortedMap<String, CellFile>> listener) {
        TreeCache cache = TreeCache.of(client(), directory);
        StateSubscription<SortedMap<String, CellFile>> changes =
                new StateSubscription<>(calls, "the watch of " + directory, listener, cache::shutdown);
        SortedMap<String, CellFile> files = new TreeMap<>();
        cache.addListener(update -> {
            for (NodeChange each : update.changes()) {
                if (each.name().length() > directory.length()) {
                    Contents now = each.after();
                    files.compute(
                            each.name().substring(directory.length() + 1),
                            (_, _) -> now != null && isFile(now) ? fileOf(now) : null);
                }
            }
            changes.offer(Collections.unmodifiableSortedMap(new TreeMap<>(files)));
        });
        // List the directory first, because a listing rejects a file.
        return changes.begin(() -> isDirectory(directory).future().compose(_ -> cache.start()));
    }

    private Pending<Boolean> isDirectory(String directory) {
        Pending<Boolean> exists = Failures.advising(
                client().call(NodeApi.listChildren(directory)
                        .limit(1)
                        .inFilesView()
                        .map(_ -> true)),
                ProblemCode.NOT_A_DIRECTORY,
                "use watch for a file");
        return orIfMissing(exists, false);
    }

    private static boolean isFile(Contents node) {
        return node.stat().kind() == NodeKind.FILE && !node.stat().onlyLocked();
    }

    static CellFile fileOf(Contents file) {
        return new CellFile(file.content().bytes(), Version.textOf(file.stat()));
    }

    private static Options.@Nullable Ephemeral claimIn(List<WriteOption> options) {
        for (WriteOption each : options) {
            if (each instanceof Options.Ephemeral claim) {
                return claim;
            }
        }
        return null;
    }

    private static WriteFence fenceIn(List<WriteOption> options) {
        WriteFence fence = WriteFence.NONE;
        for (WriteOption each : options) {
            if (each instanceof Options.FencedBy by) {
                fence = fence.and(by.sequencer());
            } else if (each instanceof Options.FencedByHold by) {
                fence = fence.and(by.hold());
            }
        }
        return fence;
    }

    /** Applies all options except the fence, which {@link WriteFence} adds. */
    private static <T> ApiCall<T> with(ApiCall<T> plain, List<WriteOption> options) {
        ApiCall<T> call = plain;
        for (WriteOption each : options) {
            if (each instanceof Options.IfVersion wanted) {
                Version version = Version.parse(wanted.version());
                call = call.ifVersion(version.instance(), version.generation());
            } else if (each instanceof Options.IfMissing) {
                call = call.ifAbsent();
            } else if (each instanceof Options.Repeating again) {
                call = call.with(operation -> operation.settling(again.failure()));
            } else if (!(each instanceof Options.FencedBy || each instanceof Options.FencedByHold)) {
                throw new IllegalArgumentException("this call cannot have the option " + each);
            }
        }
        return call;
    }

    private static <T> Pending<T> orIfMissing(Pending<T> call, T otherwise) {
        return new Pending<>(call.future().recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, otherwise)), call::cancel);
    }

    static String checked(String name) {
        return Checked.nodeName("a file", name);
    }

    private LockServiceClient client() {
        return calls.client;
    }
}
