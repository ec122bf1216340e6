package io.lockservice.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.accounts.Accounts;
import com.example.accounts.Deposits;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.testkit.LockServiceTest;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** The manual's method with {@code Locked} and {@code Transactional}. */
@Tag("long")
@LockServiceTest(replicas = 1)
class TransactionsTest {
    @EnableTransactionManagement
    static final class Transactions {}

    @Test
    void concurrentDepositsLoseNoUpdate(LockServiceCell cell) throws Exception {
        DriverManagerDataSource source = new DriverManagerDataSource("jdbc:h2:mem:deposits;DB_CLOSE_DELAY=-1");
        JdbcTemplate database = new JdbcTemplate(source);
        database.execute("create table accounts (id varchar primary key, cents bigint, token bigint)");
        database.execute("insert into accounts values ('a', 0, 0)");
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (Instances instances = new Instances(cell)) {
            var context = instances.start("a", beans -> {
                beans.registerBean(JdbcTemplate.class, () -> database);
                beans.registerBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(source));
                beans.register(Transactions.class, Accounts.class, Deposits.class);
            });
            Callable<Boolean> deposit = () -> {
                context.getBean(Deposits.class).deposit("a", 1);
                return true;
            };
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(100, deposit))) {
                each.get();
            }
            assertEquals(100, context.getBean(Accounts.class).balance("a"));
        } finally {
            threads.shutdown();
        }
    }
}
