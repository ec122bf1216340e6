package io.lockservice.spring.boot;

import java.util.List;
import java.util.UUID;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** An in-memory database with one table of numbers, and its transaction manager. */
final class Database {
    private final DriverManagerDataSource source =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate sql = new JdbcTemplate(source);

    @EnableTransactionManagement
    static final class Transactions {}

    Database() {
        sql.execute("CREATE TABLE numbers (number BIGINT)");
    }

    /** Adds the transaction manager. The caller also registers a class that enables transactions. */
    void addTo(AnnotationConfigApplicationContext context) {
        context.registerBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(source));
    }

    void insert(long number) {
        sql.update("INSERT INTO numbers VALUES (?)", number);
    }

    List<Long> numbers() {
        return sql.query("SELECT number FROM numbers", (row, _) -> row.getLong(1));
    }
}
