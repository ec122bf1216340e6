package com.example.accounts;

import io.lockservice.Hold;
import io.lockservice.Locked;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
public class Deposits {
    private final Accounts accounts;

    Deposits(Accounts accounts) {
        this.accounts = accounts;
    }

    @Locked(value = "accounts", key = "#account")
    @Transactional
    public void deposit(String account, long cents) {
        accounts.add(account, cents, Hold.current().token());
    }
}
