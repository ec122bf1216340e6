package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.example.usernames.UserNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserNamesIT extends ExampleFixture {
    private static final int NAMES = 100;

    @Test
    void eachNameHasExactlyOneWinnerWhileTheLeaderDies() throws Exception {
        CountDownLatch underWay = new CountDownLatch(30);
        List<CompletableFuture<List<Integer>>> races = new ArrayList<>();
        for (String owner : List.of("1", "2", "3")) {
            UserNames names = new UserNames(cell.client());
            Supplier<List<Integer>> race = () -> IntStream.range(0, NAMES)
                    .filter(number -> {
                        underWay.countDown();
                        return names.take(owner, "name-" + number);
                    })
                    .boxed()
                    .toList();
            races.add(CompletableFuture.supplyAsync(race, task -> new Thread(task).start()));
        }
        underWay.await();
        cell.killLeader();
        assertEquals(
                IntStream.range(0, NAMES).boxed().toList(),
                races.stream().flatMap(race -> race.join().stream()).sorted().toList());
    }

    @Test
    void onlyTheOwnerChangesAName() throws Exception {
        assertEquals(0, example("user-names", "take", "17", "otter").exitStatus());
        assertEquals(1, example("user-names", "take", "42", "Otter").exitStatus());
        UserNames names = new UserNames(cell.client());
        assertFalse(names.give("42", "otter", "42"));
        assertTrue(names.give("17", "otter", "42"));
        assertTrue(names.take("17", "heron"));
        assertFalse(names.rename("17", "otter", "lynx"));
        assertFalse(names.rename("42", "otter", "heron"));
        assertTrue(names.rename("42", "otter", "lynx"));
        assertTrue(names.take("17", "otter"));
        assertFalse(names.take("17", "lynx"));
        assertThrows(IllegalArgumentException.class, () -> names.take("17", "../settings"));
    }
}
