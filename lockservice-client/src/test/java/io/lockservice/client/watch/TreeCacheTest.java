package io.lockservice.client.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Request;
import io.lockservice.client.ClientFixture;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.node.Contents;
import io.lockservice.client.virtual.Cell;
import io.lockservice.client.virtual.ReplicaMode;
import io.vertx.core.Future;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On virtual time. {@code MomentsTest} has the faults of the network, and writes during loads. */
class TreeCacheTest {
    private static final String APP = Cell.ROOT + "/app";

    private final ClientFixture world = new ClientFixture();
    private final Cell cell = world.cell;
    private final LockServiceClient client = world.client();
    private final List<TreeUpdate> updates = new ArrayList<>();

    static Request transaction(Stream<String> files, String text) {
        Content content = new Content(text.getBytes(UTF_8));
        return new Request.Transaction(
                List.of(),
                files.<Request>map(name -> new Request.WriteFile(Cell.name(name), content, Condition.NONE, true, false))
                        .toList(),
                List.of());
    }

    private TreeCache start(String root) {
        TreeCache cache = TreeCache.of(client, root).addListener(updates::add);
        Future<Void> loaded = cache.start();
        while (!loaded.isComplete()) {
            world.time.advanceMs(10);
        }
        ClientFixture.result(loaded);
        return cache;
    }

    private static Map<String, String> texts(TreeCache cache) {
        Map<String, String> texts = new TreeMap<>();
        cache.snapshot().forEach((name, node) -> texts.put(name, node.text()));
        return texts;
    }

    private List<String> lastChanges() {
        world.time.advanceMs(100);
        return updates.getLast().changes().stream()
                .map(change -> (change.before() == null ? "+" : change.after() == null ? "-" : "")
                        + change.name().substring(APP.length()))
                .toList();
    }

    @Test
    void itFollowsARootThatComesAndGoes() {
        TreeCache cache = start(APP);
        assertThat(updates).containsExactly(new TreeUpdate(cell.revision(), List.of(), true, false));

        cell.operate(transaction(Stream.of(APP + "/a/x", APP + "/a-b", APP + "/b"), "1"));
        assertThat(lastChanges()).containsExactly("+", "+/a", "+/a-b", "+/a/x", "+/b");
        assertThat(texts(cache)).isEqualTo(cell.tree(APP));
        assertThat(cache.children(APP).keySet()).containsExactly(APP + "/a", APP + "/a-b", APP + "/b");

        cell.write(APP + "/b", "2");
        assertThat(lastChanges()).containsExactly("/b");
        assertThat(cache.get("/ls/paris/app/b").map(Contents::text)).contains("2");

        cell.operate(new Request.DeleteNode(Cell.name(APP), true, Condition.NONE));
        assertThat(lastChanges()).containsExactly("-", "-/a", "-/a-b", "-/a/x", "-/b");
        assertThat(cache.snapshot()).isEmpty();
    }

    @Test
    void theRootMayBeAFileOrTheCell() {
        cell.write(APP, "1");
        TreeCache file = start(APP);
        TreeCache all = start(Cell.ROOT);
        assertThat(texts(file)).isEqualTo(Map.of(APP, "1"));

        cell.write(APP, "2");
        world.session(client);
        cell.endAllSessions();
        world.time.advanceMs(100);
        assertThat(texts(file)).isEqualTo(Map.of(APP, "2"));
        assertThat(texts(all)).isEqualTo(cell.tree(Cell.ROOT));
    }

    @Test
    void anotherCellReplacesFilesThatHaveTheSameNumbers() {
        cell.operate(transaction(Stream.of(APP + "/a", APP + "/b"), "old"));
        TreeCache cache = start(APP);
        cell.rebuild();
        cell.write(APP + "/a", "new");
        world.time.advanceMs(2_000);

        assertThat(lastChanges()).containsExactly("/a", "-/b");
        assertThat(updates).map(TreeUpdate::isOtherCell).containsExactly(false, true);
        assertThat(texts(cache)).isEqualTo(cell.tree(APP));
    }

    @Test
    void aFileWhoseContentComesInALaterReplyHoldsTheUpdateBack() {
        cell.write(APP + "/a", "old");
        start(APP);
        world.network.all(ReplicaMode.REFUSING);
        cell.write(APP + "/a", "skipped");
        List.of("/b", "/c", "/a").forEach(file -> cell.write(APP + file, "x".repeat(200_000)));
        world.network.all(ReplicaMode.UP);
        world.time.advanceMs(5_000);

        assertThat(lastChanges()).containsExactly("/a", "+/b", "+/c");
        assertThat(updates).hasSize(2);
    }

    @Test
    void itHasWhatTheClientMayRead() {
        cell.write(Cell.ROOT + "/acl/few", "alice");
        cell.operate(transaction(Stream.of(APP + "/open", APP + "/closed/file"), "1"));
        mayReadClosed("few");
        TreeCache cache = start(APP);
        cell.write(APP + "/closed/file", "2");
        world.time.advanceMs(100);
        assertThat(cache.snapshot()).containsOnlyKeys(APP, APP + "/open");

        mayReadClosed(null);
        assertThat(texts(cache)).isEqualTo(cell.tree(APP));

        // The client sees no event of these two changes.
        mayReadClosed("few");
        world.time.advanceMs(75_000);
        assertThat(cache.snapshot()).containsOnlyKeys(APP, APP + "/open");
        cell.write(Cell.ROOT + "/acl/few", "anonymous");
        world.time.advanceMs(75_000);
        assertThat(texts(cache)).isEqualTo(cell.tree(APP));
        assertThat(updates).as("a load without differences is no news").hasSize(4);
    }

    private void mayReadClosed(@Nullable String acl) {
        cell.operate(new Request.SetAcl(Cell.name(APP + "/closed"), acl, null, null, null));
        world.time.advanceMs(100);
    }

    /** The files also push the events that one copy needs out of the cell's history. */
    @Test
    @Tag("slow")
    void aLoadCostsTheSameForEachFileAtAnySize() {
        TreeCache behind = start(APP + "/small");
        world.network.all(ReplicaMode.REFUSING);
        create(APP + "/small", 5_000);
        create(APP + "/large", 100_000);
        world.network.all(ReplicaMode.UP);
        world.time.advanceMs(5_000);
        assertThat(texts(behind)).isEqualTo(cell.tree(APP + "/small"));
        world.now(behind.shutdown());

        Cost small = load(APP + "/small", 5_000);
        Cost large = load(APP + "/large", 100_000);

        assertThat(large.requests()).isLessThanOrEqualTo(110);
        assertThat(large.bytesPerFile())
                .isLessThan(small.bytesPerFile() * 5 / 4)
                .isLessThan(20_000);
    }

    /** {@code bytesPerFile} is what cell and client allocate together. */
    private record Cost(int requests, long bytesPerFile) {}

    private Cost load(String root, int files) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        int requests = world.network.calls().size();
        TreeCache cache = start(root);
        Cost cost = new Cost(
                world.network.calls().size() - requests, (threads.getCurrentThreadAllocatedBytes() - bytes) / files);
        assertThat(cache.snapshot()).hasSize(1 + files / 100 + files);

        bytes = threads.getCurrentThreadAllocatedBytes();
        cell.write(root + "/0/0", "changed");
        assertThat(lastChanges()).hasSize(1);
        assertThat(threads.getCurrentThreadAllocatedBytes() - bytes)
                .as("a change does not copy the tree")
                .isLessThan(1_000_000);
        world.now(cache.shutdown());
        return cost;
    }

    private void create(String root, int files) {
        for (int directory = 0; directory < files / 100; directory++) {
            String prefix = root + "/" + directory + "/";
            cell.operate(transaction(IntStream.range(0, 100).mapToObj(file -> prefix + file), "content"));
        }
    }
}
