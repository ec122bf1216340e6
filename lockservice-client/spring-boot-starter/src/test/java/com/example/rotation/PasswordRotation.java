package com.example.rotation;

import com.zaxxer.hikari.HikariDataSource;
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
        if (change.getKeys().contains("spring.datasource.password")) {
            String user = environment.getRequiredProperty("spring.datasource.username");
            String password = environment.getRequiredProperty("spring.datasource.password");
            // A wrong password throws here, and the starter undoes the change.
            DriverManager.getConnection(pool.getJdbcUrl(), user, password).close();
            pool.setUsername(user);
            pool.setPassword(password);
            if (pool.isRunning()) {
                pool.getHikariPoolMXBean().softEvictConnections();
            }
        }
    }
}
