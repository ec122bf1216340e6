package io.lockservice.server.http.channel;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.NodeJson;
import io.lockservice.server.http.transport.RequestTransport;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writing a reply as JSON and as messages stays within a budget of memory, even before the code is compiled. */
class ReplyCostTest {
    private static final int TIMES = 1_000;

    @ParameterizedTest(name = "{0} bytes of {1}")
    @CsvSource({"256, 97, 4500", "256, -1, 4500", "50000, 97, 700000"})
    void aFile(int length, byte each, long budgetBytes) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, each);
        Content content = new Content(bytes);
        Stat stat = new Stat(
                "/ls/paris/x",
                NodeKind.FILE,
                false,
                null,
                3,
                7,
                1,
                2,
                0,
                -1L,
                length,
                0,
                30,
                1L << 40,
                0,
                0,
                null,
                null);
        JsonText.Writing fields = json -> {
            NodeJson.stat(json, stat);
            NodeJson.content(json, content);
        };
        ReplyHeaders headers = new ReplyHeaders().add("ETag", "\"3.7\"");
        headers.state(1L << 40, 2, 3);

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ReplyText text = new ReplyText();
        long before = 0;
        for (int i = 0; i <= TIMES; i++) {
            RequestTransport.Body body = new RequestTransport.Body("application/json", JsonText.object(fields));
            text.write(i, 200, headers, null, false, body, message -> {});
            // The first reply loads classes.
            before = i == 0 ? threads.getCurrentThreadAllocatedBytes() : before;
        }
        long allocated = (threads.getCurrentThreadAllocatedBytes() - before) / TIMES;
        assertTrue(allocated <= budgetBytes, () -> "a reply needs " + allocated + " bytes of memory");
    }
}
