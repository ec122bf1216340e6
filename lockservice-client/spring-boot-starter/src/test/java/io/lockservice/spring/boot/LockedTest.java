package io.lockservice.spring.boot;

import static io.lockservice.process.Waiting.result;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.LockBusyException;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.Locked;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Methods with {@link Locked}. */
@Tag("long")
@Timeout(120)
@LockServiceTest(replicas = 1)
@SuppressWarnings("NullAway.Init")
class LockedTest {
    private final Database database = new Database();
    private Instances instances;
    private AnnotationConfigApplicationContext context;
    private Orders orders;

    record Order(@Nullable Object id) {}

    static class Orders {
        @Locked(value = "orders", key = "#order.id")
        <T> T change(@Nullable Order order, Callable<T> work) throws Exception {
            return work.call();
        }

        @Locked(value = "orders", key = "#p0", waitAtMost = "${wait:0s}")
        String tryChange(String id) {
            return Hold.current().name();
        }

        @Locked(value = "orders", key = "#id", shared = true, waitAtMost = "0s")
        <T> T read(String id, Callable<T> work) throws Exception {
            return work.call();
        }

        @Locked(value = "orders", key = "{#from, #to}")
        <T> T merge(String from, String to, Callable<T> work) throws Exception {
            return work.call();
        }

        @Locked(value = "orders", maxHold = "${max:}")
        @Transactional
        public void store(Callable<?> work) throws Exception {
            work.call();
        }

        @Async
        @Locked("orders")
        CompletableFuture<Boolean> inBackground() {
            return CompletableFuture.completedFuture(Hold.current().isHeld());
        }
    }

    @EnableAsync
    static final class Background {}

    @EnableTransactionManagement(order = 0)
    static final class TransactionsFirst {}

    @BeforeEach
    void connect(LockServiceCell cell) {
        instances = new Instances(cell);
    }

    @AfterEach
    void close() {
        instances.close();
    }

    private void start(Class<?> transactions, String... properties) {
        context = instances.start(
                "a",
                beans -> {
                    database.addTo(beans);
                    beans.register(transactions, Background.class, Orders.class);
                },
                properties);
        orders = context.getBean(Orders.class);
    }

    private void start() {
        start(Database.Transactions.class);
    }

    private Orders otherInstance() {
        return instances.start("b", beans -> beans.register(Orders.class)).getBean(Orders.class);
    }

    private String lock(String key) {
        return instances.directory + "/locks/orders" + key;
    }

    @Test
    void eachKeyHasItsOwnLock() throws Exception {
        start();
        Orders other = otherInstance();
        orders.change(new Order("INV/7"), () -> {
            assertEquals("a", instances.holder(lock("/INV%2F7")));
            assertThrows(LockBusyException.class, () -> other.tryChange("INV/7"));
            assertEquals(lock("/8"), other.tryChange("8"));
            // The lock without a key is independent of the locks below its name.
            other.store(() -> true);
            return true;
        });
        assertEquals(lock("/INV%2F7"), other.tryChange("INV/7"));
        assertEquals(
                lock("/7"), orders.change(new Order(7L), () -> Hold.current().name()));
        assertEquals(
                lock("/DAYS"),
                orders.change(new Order(TimeUnit.DAYS), () -> Hold.current().name()));
        assertThrows(IllegalStateException.class, Hold::current);
    }

    @Test
    void aNestedCallReentersTheLock() throws Exception {
        start();
        orders.change(new Order("7"), () -> {
            Hold outer = Hold.current();
            assertEquals(
                    outer.token(),
                    orders.change(new Order(7), () -> Hold.current().token()));
            assertEquals(outer.token(), orders.read("7", () -> Hold.current().token()));
            assertEquals(lock("/8"), orders.tryChange("8"));
            assertEquals(outer, Hold.current());
            assertEquals("a", instances.holder(lock("/7")));
            return true;
        });
        assertEquals("", instances.holder(lock("/7")));
    }

    @Test
    void readersShareTheLockAndCannotUpgradeIt() throws Exception {
        start();
        Orders other = otherInstance();
        orders.read("7", () -> {
            assertTrue(other.read("7", () -> true));
            assertThrows(LockBusyException.class, () -> other.tryChange("7"));
            assertEquals(
                    "deadlock",
                    assertThrows(CellException.class, () -> orders.change(new Order(7), () -> true))
                            .code());
            return true;
        });
    }

    @Test
    void aCollectionLocksAllOfItsKeys() throws Exception {
        start();
        Callable<String> holders = () -> instances.holder(lock("/1")) + instances.holder(lock("/2"));
        assertEquals("aa", orders.merge("2", "1", holders));
        assertEquals("aa", orders.change(new Order(1), () -> orders.merge("1", "2", holders)));
        assertEquals("a", orders.merge("1", "1", holders));
        assertEquals("", holders.call());
    }

    @Test
    void anExceptionOfTheMethodPassesAndReleasesTheLock() {
        start();
        assertThatThrownBy(() -> orders.change(new Order(7), () -> {
                    throw new Exception("checked");
                }))
                .hasMessage("checked");
        assertEquals("", instances.holder(lock("/7")));
    }

    @Test
    void anInterruptCancelsTheWait() throws Exception {
        start();
        Orders other = otherInstance();
        orders.change(new Order(7), () -> {
            Thread.currentThread().interrupt();
            assertThrows(CancellationException.class, () -> other.change(new Order(7), () -> true));
            assertTrue(Thread.interrupted());
            return true;
        });
    }

    @Test
    void anAsyncMethodHoldsTheLockOnItsOwnThread() {
        start();
        assertTrue(result(orders.inBackground()));
    }

    @Test
    void theLockIsAcquiredBeforeTheTransactionBegins() throws Exception {
        start();
        List<String> holders = new ArrayList<>();
        context.getBean(DataSourceTransactionManager.class).addListener(new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution transaction) {
                holders.add(instances.holder(lock("")));
            }

            @Override
            public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                holders.add(instances.holder(lock("")));
            }
        });
        orders.store(() -> true);
        assertEquals(List.of("a", "a"), holders);
        assertEquals("", instances.holder(lock("")));
    }

    @Test
    void theTransactionOfTheCallerKeepsTheLock() {
        start();
        new TransactionTemplate(context.getBean(DataSourceTransactionManager.class)).executeWithoutResult(_ -> {
            orders.tryChange("7");
            assertEquals("a", instances.holder(lock("/7")));
            orders.tryChange("7");
        });
        assertEquals("", instances.holder(lock("/7")));
    }

    @ParameterizedTest
    @ValueSource(classes = {Database.Transactions.class, TransactionsFirst.class})
    void aLostLockRollsTheTransactionBack(Class<?> transactions) {
        start(transactions);
        assertThrows(
                LockLostException.class,
                () -> orders.store(() -> {
                    database.insert(1);
                    return context.getBean(LockService.class)
                            .request("DELETE", "/v1/locks" + lock("") + "?force=true", "");
                }));
        assertEquals(List.of(), database.numbers());
    }

    @Test
    void maxHoldEndsTheHold() {
        start(Database.Transactions.class, "max=50ms");
        assertThrows(
                LockLostException.class, () -> orders.store(() -> Hold.current().waitLost(Duration.ofMinutes(1))));
    }

    @Test
    void anInvalidKeyFailsTheCall() {
        start();
        String key = "the key \"#order.id\" of the method LockedTest.Orders.change ";
        Map.of(
                        new Order(null), "is null",
                        new Order(""), "is empty",
                        new Order(List.of()), "is an empty collection",
                        new Order(new Object()), "is a java.lang.Object, but must be")
                .forEach((order, problem) -> assertThatThrownBy(() -> orders.change(order, () -> true))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageStartingWith(key + problem));
        assertThatThrownBy(() -> orders.change(null, () -> true)).hasMessageStartingWith(key + "cannot be evaluated");
    }
}
