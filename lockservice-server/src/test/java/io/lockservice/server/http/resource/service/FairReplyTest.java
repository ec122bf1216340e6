package io.lockservice.server.http.resource.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.api.Name;
import io.lockservice.server.http.json.JsonText;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairReplyTest {
    private static final Name SERVICES = Name.root("paris").child("services");
    private static final Name WEB = SERVICES.child("web");

    private final FairReply reply = new FairReply(1_000);
    private int encoded;

    /** Each instance takes 10 bytes with its comma. */
    private void add(String creator, Name service, int instances) {
        JsonText.Writing instance = json -> {
            encoded++;
            json.writeNumberProperty("n", 100);
        };
        reply.add(
                creator,
                service,
                10,
                Stream.generate(() -> instance).limit(instances).iterator());
    }

    @Test
    void manySmallServicesTakeOnlyWhatOtherCreatorsLeave() {
        for (int i = 0; i < 200; i++) {
            add("b", SERVICES.child("b" + i), 1);
        }
        add("a", WEB, 39);
        Map<Name, List<String>> filled = reply.fill();
        assertEquals(39, filled.getOrDefault(WEB, List.of()).size());
        assertEquals(1 + 30, filled.size());
        assertFalse(reply.cut().contains(WEB));
    }

    @Test
    void onlyTheLargestServiceOfACreatorIsCut() {
        Name large = SERVICES.child("large");
        add("a", large, 1_000_000);
        add("a", WEB, 30);
        Map<Name, List<String>> filled = reply.fill();
        assertEquals(68, filled.getOrDefault(large, List.of()).size());
        assertEquals(List.of(large), reply.cut());
        assertEquals(68 + 30 + 1, encoded, "what is not sent costs no work");
    }
}
