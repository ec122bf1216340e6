package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.SessionOptions;
import io.lockservice.client.service.LockServices;
import io.lockservice.example.usernames.UserNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserNamesIT extends ExampleFixture {
    private static final int NAMES = 100;

    private UserNames names() {
        return new UserNames(LockServices.over(cell.client(), SessionOptions.named("test")));
    }

    @Test
    void eachNameHasExactlyOneWinnerWhileTheLeaderDies() throws Exception {
        CountDownLatch underWay = new CountDownLatch(30);
        List<FutureTask<List<Integer>>> races = new ArrayList<>();
        for (String owner : List.of("1", "2", "3")) {
            UserNames names = names();
            FutureTask<List<Integer>> race = new FutureTask<>(() -> {
                List<Integer> won = new ArrayList<>();
                for (int number = 0; number < NAMES; number++) {
                    underWay.countDown();
                    if (names.take(owner, "name-" + number)) {
                        won.add(number);
                    }
                }
                return won;
            });
            new Thread(race).start();
            races.add(race);
        }
        underWay.await();
        cell.killLeader();
        List<Integer> won = new ArrayList<>();
        for (FutureTask<List<Integer>> race : races) {
            won.addAll(race.get());
        }
        assertEquals(
                IntStream.range(0, NAMES).boxed().toList(),
                won.stream().sorted().toList());
    }

    @Test
    void onlyTheOwnerChangesAName() throws Exception {
        assertEquals(0, example("user-names", "take", "17", "otter").exitStatus());
        assertEquals(1, example("user-names", "take", "42", "Otter").exitStatus());
        UserNames names = names();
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
