package com.example.accounts;

import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Reads a balance and writes it back, so concurrent transactions lose updates. */
public class Accounts {
    private final JdbcTemplate database;

    public Accounts(JdbcTemplate database) {
        this.database = database;
    }

    public long balance(String account) {
        return Objects.requireNonNull(
                database.queryForObject("select cents from accounts where id = ?", Long.class, account));
    }

    @Transactional
    public void add(String account, long cents, long token) {
        database.update(
                "update accounts set cents = ?, token = ? where id = ? and token <= ?",
                balance(account) + cents,
                token,
                account,
                token);
    }
}
