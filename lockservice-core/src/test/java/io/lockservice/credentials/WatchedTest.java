package io.lockservice.credentials;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchedTest {
    private final List<String> told = new ArrayList<>();
    private String content = "one";
    private boolean isReadable = true;
    private boolean isUsable = true;
    private final Watched<String> file =
            new Watched<>(this::read, this::parse, value -> told.add("now " + value), told::add);

    private List<byte[]> read() {
        if (!isReadable) {
            throw new IllegalArgumentException("permission denied");
        }
        return List.of(content.getBytes(UTF_8));
    }

    private String parse(List<byte[]> contents) {
        String text = new String(contents.get(0), UTF_8);
        if (!isUsable) {
            throw new IllegalArgumentException(text + " is wrong");
        }
        return text;
    }

    private void refresh(int times) {
        for (int i = 0; i < times; i++) {
            file.refresh();
        }
    }

    @Test
    void onlyAnotherContentIsAChange() {
        refresh(3);
        content = "two";
        refresh(3);
        assertEquals(List.of("now two"), told);
    }

    @Test
    void aFileThatCouldNotBeReadIsTriedAgain() {
        content = "two";
        isReadable = false;
        refresh(5);
        assertEquals("one", file.value());
        isReadable = true;
        refresh(1);
        assertEquals(List.of("permission denied", "now two"), told);
    }

    /** A certificate that is not valid yet becomes usable without a change. */
    @Test
    void aContentThatCouldNotBeUsedIsTriedAgain() {
        content = "two";
        isUsable = false;
        refresh(5);
        content = "three";
        refresh(5);
        assertEquals("one", file.value());
        isUsable = true;
        refresh(1);
        assertEquals(List.of("two is wrong", "three is wrong", "now three"), told);
    }

    @Test
    void aFileThatIsBeingWrittenDisturbsNobody() {
        content = "";
        refresh(1);
        isReadable = false;
        refresh(1);
        isReadable = true;
        content = "one";
        refresh(1);
        assertEquals(List.of(), told);
    }

    @Test
    void aFileThatStaysEmptyCounts() {
        content = "";
        refresh(2);
        assertEquals("", file.value());
    }

    @Test
    void aReloadNeitherWaitsNorHidesAFailure() {
        content = "";
        file.reload();
        assertEquals("", file.value());
        isReadable = false;
        assertThrows(IllegalArgumentException.class, file::reload);
    }
}
