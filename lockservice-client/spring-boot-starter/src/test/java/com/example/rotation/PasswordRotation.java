package com.example.rotation;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

@Component
public class PasswordRotation {
    private final HikariDataSource pool;
    private final Environment environment;

    PasswordRotation(HikariDataSource pool, Environment environment) {
        this.pool = pool;
        this.environment = environment;
    }

    @EventListener
    public void rotate(EnvironmentChangeEvent change) throws SQLException {
        if (change.getKeys().stream().noneMatch(key -> key.startsWith("spring.datasource."))) {
            return;
        }
        String user = environment.getRequiredProperty("spring.datasource.username");
        String password = environment.getRequiredProperty("spring.datasource.password");
        if (user.equals(pool.getUsername()) && password.equals(pool.getPassword())) {
            return;
        }
        // A wrong password throws here, and the starter undoes the change.
        DriverManager.getConnection(pool.getJdbcUrl(), user, password).close();
        pool.setCredentials(Credentials.of(user, password));
        // Evicts twice, because an eviction misses the connection that the pool is just opening.
        // The pool opens one at a time, so the second getConnection() waits for that one.
        for (int round = 0; round < 2; round++) {
            pool.getConnection().close();
            pool.getHikariPoolMXBean().softEvictConnections();
        }
    }
}
