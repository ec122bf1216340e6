package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Content;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.server.channel.ChannelClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All replies are written into the same buffers. One that has to wait for its client must not change when others follow. */
final class WaitingRepliesTest extends ResourceTest {
    private static final int CONTENT_BYTES = 200_000;

    @BeforeEach
    void answerWithTheLastLetterOfTheName() {
        replica.answer(call -> {
            if (!(call.request() instanceof Request.GetStat read)) {
                return new Reply.KeptAlive(1, 1, List.of());
            }
            String name = read.name().path();
            byte[] bytes = content(name.charAt(name.length() - 1)).getBytes(StandardCharsets.UTF_8);
            return new Reply.Node(file(name, bytes.length), new Content(bytes));
        });
    }

    private static String content(char letter) {
        return String.valueOf(letter).repeat(CONTENT_BYTES);
    }

    private static String node(char letter) {
        return "/v1/nodes/ls/local/" + letter + "?content=true";
    }

    @Test
    void onAChannelWithAFullWindow() {
        try (ChannelClient channel = new ChannelClient(server.url())) {
            channel.keepWindow();
            List<Long> ids = new ArrayList<>();
            for (char letter = 'a'; letter <= 'c'; letter++) {
                ids.add(channel.begin("GET", node(letter), null));
            }
            channel.keepAlive("s1");
            channel.giveBack();
            char letter = 'a';
            for (ChannelClient.Reply reply : channel.replies(ids)) {
                assertEquals(content(letter++), reply.json().getString("content"));
            }
        }
    }

    @Test
    void equalListsThatWaitAreNotReadAgain() {
        Stat child = file("/ls/paris/a/b", 1);
        replica.answer(call -> new Reply.Children(child, Collections.nCopies(1_000, child), null));
        try (ChannelClient channel = new ChannelClient(server.url())) {
            channel.keepWindow();
            List<Long> ids = new ArrayList<>();
            while (ids.size() < 4) {
                ids.add(channel.begin(
                        "GET", "/v1/nodes/ls/local/a?children=true", null, "Lockservice-Timeout-Ms: 60000"));
                replica.next();
            }
            channel.giveBack();
            channel.replies(ids)
                    .forEach(reply -> assertEquals(
                            1_000, reply.json().getJsonArray("children").size()));
            assertEquals(ids.size(), replica.calls());
        }
    }

    @Test
    void onAConnectionThatIsNotRead() throws IOException {
        try (Wire slow = server.connect();
                Wire other = server.connect()) {
            // More than the sockets hold. Replies about the same node would share their bytes.
            int requests = 60;
            for (int i = 0; i < requests; i++) {
                slow.send(Wire.request("GET", node(i % 2 == 0 ? 'a' : 'b'), new byte[0]));
            }
            for (int i = 0; i < requests; i++) {
                other.send(Wire.request("GET", node(i % 2 == 0 ? 'c' : 'd'), new byte[0]))
                        .read();
            }
            for (int i = 0; i < requests; i++) {
                assertEquals(content(i % 2 == 0 ? 'a' : 'b'), slow.read().json().getString("content"));
            }
        }
    }
}
