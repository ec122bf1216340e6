package io.lockservice.client.watch;

import static io.lockservice.process.Waiting.result;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.node.Contents;
import io.lockservice.client.testkit.LockServiceTest;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches and copies over real channels. */
@Tag("long")
class WatchCellTest extends CellTest {
    private static final String APP = "/ls/local/app";

    private static void write(LockServiceClient client, String name, String text) {
        result(client.call(NodeApi.writeFile(name, text.getBytes(UTF_8), true, false))
                .future());
    }

    @Test
    void theExamplesOfTheManualRun() throws InterruptedException {
        LockServiceClient client = client();
        write(client, APP + "/size", "4");
        TreeCache config = TreeCache.of(client, "/ls/local/app").addListener(update -> {
            for (NodeChange change : update.changes()) {
                System.out.println(change.name()
                        + (change.after() == null
                                ? " is gone"
                                : " is " + change.after().text()));
            }
        });
        config.start().await();

        // Reads from memory, on any thread.
        String size = config.get("/ls/local/app/size").map(Contents::text).orElse("3");
        Watch watch = Watch.of(client, "/ls/local/app", WatchOptions.tree(), new WatchListener() {
            @Override
            public void changed(List<WatchEvent> events) {
                for (WatchEvent event : events) {
                    // Null unless the event writes a file that has not changed again since.
                    String text = event.text();
                    System.out.println(event.type() + " " + event.nameAsWatched() + (text == null ? "" : " " + text));
                }
            }

            @Override
            public void missed(Gap gap) {
                System.out.println("events up to revision " + gap.revision() + " are lost");
            }
        });
        watch.start().await();

        assertThat(size).isEqualTo("4");
        BlockingQueue<TreeUpdate> updates = new LinkedBlockingQueue<>();
        config.addListener(updates::add);
        write(client, APP + "/size", "5");
        assertThat(updates.take().changes()).map(NodeChange::name).containsExactly(APP + "/size");
        config.close();
        watch.close();
    }

    @Test
    void anEventHasItsNameInBothSpellings() throws InterruptedException {
        LockServiceClient client = client();
        write(client, APP + "/named", "0");
        BlockingQueue<WatchEvent> told = new LinkedBlockingQueue<>();
        try (Watch watch = Watch.of(client, "/ls/local/app/named", WatchOptions.node(), told::addAll)) {
            watch.start().await();
            write(client, APP + "/named", "1");
            WatchEvent event = told.take();
            assertThat(event.name()).isEqualTo("/ls/test/app/named");
            assertThat(event.nameAsWatched()).isEqualTo("/ls/local/app/named");
        }
    }

    /** The executor first blocks, like a pool that waits for room. Then it runs the task itself, like {@code CallerRunsPolicy}. */
    @Test
    void anExecutorThatBlocksItsCallerDoesNotStopTheClient() throws InterruptedException {
        LockServiceClient client = client();
        CompletableFuture<Boolean> isOnLoop = new CompletableFuture<>();
        CompletableFuture<Boolean> room = new CompletableFuture<>();
        BlockingQueue<WatchEvent> told = new LinkedBlockingQueue<>();
        WatchOptions options = WatchOptions.node().withExecutor(task -> {
            isOnLoop.complete(Context.isOnEventLoopThread());
            room.join();
            task.run();
        });
        write(client, APP + "/slow", "0");
        try (Watch watch = Watch.of(client, APP + "/slow", options, told::addAll)) {
            watch.start().await();
            try {
                write(client(), APP + "/slow", "1");
                assertThat(isOnLoop.join()).as("on the event loop").isFalse();
                write(client, APP + "/slow", "2");
            } finally {
                room.complete(true);
            }
            assertThat(told.take().revision()).isLessThan(told.take().revision());
        }
    }

    @Test
    @LockServiceTest
    void allWatchesOfAClientGetEachEventOnceWhileTheirReplicaStops() throws InterruptedException {
        write(client(), APP + "/first", "");
        List<BlockingQueue<String>> watches = new ArrayList<>();
        for (boolean hasChannel : List.of(true, false)) {
            LockServiceClient client = closing(LockServiceClient.connect(
                    ClientOptions.of(cell.urls()).channel(hasChannel).followLeader(false)));
            for (int i = 0; i < 3; i++) {
                BlockingQueue<String> texts = new LinkedBlockingQueue<>();
                watches.add(texts);
                WatchListener listener = events -> events.forEach(event -> texts.add(String.valueOf(event.text())));
                result(Watch.of(client, APP, WatchOptions.tree().since(cellRevision(client)), listener)
                        .start());
            }
        }
        LockServiceClient writer = client();
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            if (i == 10) {
                cell.stop(1);
            }
            // Some are too long for one message.
            written.add(i + "x".repeat(i % 3 * 20_000));
            write(writer, APP + "/" + i, written.get(i));
        }

        for (BlockingQueue<String> texts : watches) {
            for (String text : written) {
                assertThat(texts.take()).isEqualTo(text);
            }
        }
    }

    private static long cellRevision(LockServiceClient client) {
        return result(client.call(NodeApi.getStat(APP).raw()).future()).revision();
    }
}
