package io.lockservice.spring.boot.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.testkit.LockServiceCell;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
class SettingsReaderTest {
    private static final String A = "/ls/local/a.yml";
    private static final String B = "/ls/local/b.yml";

    private final SettingsReader reader = new SettingsReader(List.of(A, B));

    private static void write(LockServiceClient client, String file, String text) throws InterruptedException {
        client.call(NodeApi.writeFile(file, text.getBytes(UTF_8), false, false)).await();
    }

    private List<String> read(LockServiceClient client) throws InterruptedException {
        return reader.read(client).values().stream()
                .map(each -> each.content().toString())
                .sorted()
                .toList();
    }

    @Test
    void aNewCellTakesNoFileAwayBeforeItHasHadIt(CapturedOutput output) throws InterruptedException {
        try (LockServiceCell first = LockServiceCell.builder().replicas(1).start();
                LockServiceCell second = LockServiceCell.builder().replicas(1).start()) {
            write(first.client(), A, "a1");
            write(first.client(), B, "b1");
            assertEquals(List.of("a1", "b1"), read(first.client()));
            LockServiceClient client = second.client();
            assertEquals(List.of("a1", "b1"), read(client));
            write(client, A, "a2");
            assertEquals(List.of("a2", "b1"), read(client));
            client.call(NodeApi.deleteNode(A, false)).await();
            assertEquals(List.of("b1"), read(client));
            assertThat(output).containsOnlyOnce("The cell was created again or restored, and lacks");
        }
    }
}
