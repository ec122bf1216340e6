package io.lockservice.client.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.node.Contents;
import io.lockservice.client.virtual.Cell;
import io.lockservice.client.watch.Gap;
import io.lockservice.client.watch.NodeChange;
import io.lockservice.client.watch.TreeCache;
import io.lockservice.client.watch.Watch;
import io.lockservice.client.watch.WatchEvent;
import io.lockservice.client.watch.WatchListener;
import io.lockservice.client.watch.WatchOptions;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Watches and copies of a tree that changes all the time. A watch gets each event once and in order, unless it is told of a gap. Each
 * state of a copy is one that the cell has had, and in the calm it is the present one.
 */
final class WatchRounds implements Rounds {
    private static final String ROOT = Cell.ROOT + "/tree";
    private static final String LEFT = ROOT + "/left";
    private static final String RIGHT = ROOT + "/right";

    private final World world;
    private final Set<Runnable> expectations = new LinkedHashSet<>();
    private int versions;

    WatchRounds(World world) {
        this.world = world;
        change();
    }

    @Override
    public Future<?> round(Program program, String strand) {
        // The listeners of some are slow.
        Executor executor =
                program.random.percent(30) ? task -> program.machine.after(program.random.timeMs(3_000), task) : null;
        return switch (program.random.between(1, 5)) {
            case 1, 2 -> copy(program, executor);
            case 3, 4 -> watch(program, executor);
            default -> ephemeral(program, strand);
        };
    }

    @Override
    public void expectSettled() {
        expectations.forEach(Runnable::run);
    }

    private void change() {
        SeededRandom random = world.random;
        String directory = ROOT + "/d" + random.between(1, 2);
        String file = (random.percent(50) ? ROOT : directory) + "/f" + random.between(1, 3);
        String text = "version " + ++versions;
        switch (random.between(1, 12)) {
            case 1 -> world.cell.delete(file);
            case 2 ->
                world.cell.operate(
                        new Request.DeleteNode(Cell.name(random.percent(20) ? ROOT : directory), true, Condition.NONE));
            case 3, 4, 5 ->
                world.cell.operate(
                        new Request.Transaction(List.of(), List.of(write(LEFT, text), write(RIGHT, text)), List.of()));
            default -> world.cell.write(file, text);
        }
        if (!world.isCalm()) {
            // Bursts overtake loads and reads.
            world.after(random.percent(70) ? random.between(0, 4) : random.between(0, 3_000), this::change);
        }
    }

    private static Request write(String name, String text) {
        return new Request.WriteFile(Cell.name(name), new Content(text.getBytes(UTF_8)), Condition.NONE, true, false);
    }

    /** The file goes with a session of its own. */
    private Future<?> ephemeral(Program program, String strand) {
        return program.watch("opening a session", program.client.openSession(program.options))
                .compose(session -> {
                    String name = ROOT + "/" + program.name + "-" + strand.replace(' ', '-');
                    world.beliefs.interest(program.name, ROOT, () -> true);
                    return program.watch(
                                    "writing",
                                    session.call(NodeApi.writeFile(name, new byte[1], true, true))
                                            .future())
                            .compose(written -> program.work())
                            .eventually(() -> program.watch("closing the session", session.shutdown()));
                });
    }

    private Future<?> copy(Program program, @Nullable Executor executor) {
        TreeCache cache =
                executor == null ? TreeCache.of(program.client, ROOT) : TreeCache.of(program.client, ROOT, executor);
        Map<String, Contents> told = new TreeMap<>();
        AtomicLong revision = new AtomicLong(-1);
        cache.addListener(update -> {
            world.trace.expect(
                    update.revision() > revision.getAndSet(update.revision()), () -> "a copy goes back to " + update);
            for (NodeChange change : update.changes()) {
                Contents before =
                        change.after() == null ? told.remove(change.name()) : told.put(change.name(), change.after());
                world.trace.expect(
                        version(before).equals(version(change.before()))
                                && !version(before).equals(version(change.after())),
                        () -> change + " comes after " + before);
            }
            Map<String, String> copied = new TreeMap<>();
            cache.snapshot().forEach((name, node) -> copied.put(name, version(node)));
            Map<String, String> then = versionsAt(update.revision());
            world.trace.expect(
                    copied.equals(then),
                    () -> "a copy has " + copied + " at " + update.revision() + " instead of " + then);
            world.trace.expect(
                    cache.get(LEFT).map(Contents::text).equals(cache.get(RIGHT).map(Contents::text)),
                    () -> "a copy has half a transaction");
        });
        program.watch("starting the copy", cache.start());
        return stand(program, () -> {
                    for (Map<String, Contents> nodes : List.of(told, cache.snapshot())) {
                        Map<String, String> texts = new TreeMap<>();
                        nodes.forEach((name, node) -> texts.put(name, node.text()));
                        world.trace.expect(
                                texts.equals(world.cell.tree(ROOT)),
                                () -> "a copy has " + texts + " instead of " + world.cell.tree(ROOT));
                    }
                })
                .compose(ignored -> program.watch("closing the copy", cache.shutdown()));
    }

    private static String version(@Nullable Contents node) {
        return node == null ? "none" : version(node.stat(), node.content().length());
    }

    private static String version(Stat stat, int length) {
        return stat.instance() + "." + stat.contentGeneration() + " of " + length + " bytes";
    }

    private Map<String, String> versionsAt(long revision) {
        Map<String, String> nodes = new TreeMap<>();
        for (Event event : world.cell.events(ROOT)) {
            Stat stat = event.stat();
            if (event.revision() <= revision) {
                nodes.compute(event.name(), (name, before) -> stat == null ? null : version(stat, stat.length()));
            }
        }
        return nodes;
    }

    private Future<?> watch(Program program, @Nullable Executor executor) {
        AtomicLong position = new AtomicLong(program.random.between(0, (int) world.cell.revision()));
        WatchOptions options = WatchOptions.tree().since(position.get());
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(List<WatchEvent> events) {
                long revision = events.get(0).revision();
                List<String> due = events(position.getAndSet(revision), revision);
                world.trace.expect(
                        events.stream().map(WatchEvent::toString).toList().equals(due),
                        () -> "a watch gets " + events + " instead of " + due);
                events.forEach(WatchRounds.this::expectContent);
            }

            @Override
            public void missed(Gap gap) {
                world.trace.expect(
                        !gap.isOtherCell() && gap.revision() >= position.getAndSet(gap.revision()),
                        () -> "a wrong " + gap);
            }
        };
        Watch watch =
                Watch.of(program.client, ROOT, executor == null ? options : options.withExecutor(executor), listener);
        program.watch("starting the watch", watch.start());
        return stand(program, () -> {
                    List<String> due = events(position.get(), Long.MAX_VALUE);
                    world.trace.expect(due.isEmpty(), () -> "a watch lacks " + due);
                })
                .compose(ignored -> program.watch("closing the watch", watch.shutdown()));
    }

    private List<String> events(long after, long upTo) {
        return world.cell.events(ROOT).stream()
                .filter(event -> event.revision() > after && event.revision() <= upTo)
                .map(event -> event.revision() + "-" + event.index() + " "
                        + event.type().label() + " " + event.name())
                .toList();
    }

    private void expectContent(WatchEvent event) {
        Stat now = world.cell.stat(event.name());
        if (now != null
                && now.kind() == NodeKind.FILE
                && now.equals(event.stat())
                && event.type() != Event.Type.NODE_DELETED) {
            world.trace.expect(
                    world.cell.text(event.name()).equals(event.text()), () -> event + " has the text " + event.text());
        }
    }

    private Future<Void> stand(Program program, Runnable expectation) {
        expectations.add(expectation);
        return program.stand().andThen(ignored -> expectations.remove(expectation));
    }
}
