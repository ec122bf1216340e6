package io.lockservice.client.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.cell.Revisions;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.local.LocalCell;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cell that lost all its data restarts its revisions. Clients that watch it must continue. */
@Timeout(120)
@Tag("long")
class CellMadeAnewTest {
    private static final String GROUP = "/ls/local/workers";
    private static final int REVISIONS = 50;

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    private Set<String> next(int count) throws InterruptedException {
        Set<String> next = new HashSet<>();
        for (int i = 0; i < count; i++) {
            next.add(String.valueOf(told.poll(15, TimeUnit.SECONDS)));
        }
        return next;
    }

    private static void join(LockServiceClient client, String id) {
        LockServiceCell.await(client.openSession(SessionOptions.named(id))
                .compose(session -> GroupMembership.of(client, GROUP).join(session, id, Buffer.buffer(id))));
    }

    /** Also if the new cell has a larger revision than the old one when the watch reconnects. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3 * REVISIONS})
    void aWatchOfAGroupContinuesInARecreatedCell(int grownBefore, @TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, "").started();
                LockServiceClient watching =
                        LockServiceClient.connect(cell.replica(1).url());
                LockServiceClient others =
                        LockServiceClient.connect(cell.replica(1).url())) {
            GroupMembership.of(watching, GROUP).watch(new MemberListener() {
                @Override
                public void joined(Member member) {
                    told.add("+" + member.id());
                }

                @Override
                public void left(Member member) {
                    told.add("-" + member.id());
                }
            });
            join(others, "old");
            assertEquals(Set.of("+old"), next(1));
            Revisions.grow(others, REVISIONS);
            Revisions.beginAnew(cell);
            join(others, "new");
            Revisions.grow(others, grownBefore);
            assertEquals(Set.of("-old", "+new"), next(2));
            join(others, "newer");
            assertEquals(Set.of("+newer"), next(1));
        }
    }
}
