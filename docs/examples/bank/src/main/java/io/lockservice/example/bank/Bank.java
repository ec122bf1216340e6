package io.lockservice.example.bank;

import io.lockservice.CellException;
import io.lockservice.CellFile;
import io.lockservice.CellTransaction;
import io.lockservice.LockService;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.VersionMismatchException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Moves money at random between five accounts. However many of these programs run, every report has the same total. */
public final class Bank {
    private static final String DIRECTORY = "/ls/local/examples/bank/";
    private static final List<String> ACCOUNTS =
            Stream.of("a", "b", "c", "d", "e").map(name -> DIRECTORY + name).toList();

    private final LockService cell;

    private Bank(LockService cell) {
        this.cell = cell;
    }

    static void main(String[] arguments) throws InterruptedException {
        try (LockService cell = LockService.connect()) {
            Bank bank = new Bank(cell);
            bank.openAccounts();
            while (true) {
                bank.transferAtRandom();
                bank.report();
                Thread.sleep(200);
            }
        } catch (CellException failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        }
    }

    /** Only the first program opens them. For the others the condition does not hold. */
    private void openAccounts() throws InterruptedException {
        CellTransaction opening = cell.transaction().ifMissing(ACCOUNTS.getFirst());
        ACCOUNTS.forEach(account -> opening.write(account, "100"));
        isCommitted(opening);
    }

    private void transferAtRandom() throws InterruptedException {
        List<String> accounts = new ArrayList<>(ACCOUNTS);
        for (int i = 0; i < 20; i++) {
            Collections.shuffle(accounts);
            transfer(
                    accounts.getFirst(),
                    accounts.get(1),
                    ThreadLocalRandom.current().nextInt(1, 50));
        }
    }

    /** Moves the amount unless the first account has too little. */
    private void transfer(String from, String to, long amount) throws InterruptedException {
        if (from.equals(to) || amount <= 0) {
            throw new IllegalArgumentException("a transfer needs two different accounts and a positive amount");
        }
        boolean isDone = false;
        while (!isDone) {
            CellFile source = cell.read(from).orElseThrow();
            CellFile target = cell.read(to).orElseThrow();
            if (balance(source) < amount) {
                return;
            }
            // If another transfer has changed one of the accounts since, nothing is written, and this one reads again.
            isDone = isCommitted(cell.transaction()
                    .ifVersion(from, source.version())
                    .ifVersion(to, target.version())
                    .write(from, Long.toString(balance(source) - amount))
                    .write(to, Long.toString(balance(target) + amount)));
        }
    }

    /** Money could move between five single reads. The reads of one transaction all see the same moment. */
    private void report() throws InterruptedException {
        CellTransaction reads = cell.transaction();
        ACCOUNTS.forEach(reads::read);
        List<Long> balances =
                reads.commit().values().stream().map(Bank::balance).toList();
        IO.println("total " + balances.stream().mapToLong(Long::longValue).sum() + " in " + balances);
    }

    private static boolean isCommitted(CellTransaction transaction) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                transaction.commit();
                return true;
            } catch (VersionMismatchException changed) {
                return false;
            } catch (UnknownOutcomeException unknown) {
                // A new transfer could move the money twice. Another commit of this one cannot.
                if (attempt == 6) {
                    throw unknown;
                }
            }
        }
    }

    private static long balance(CellFile account) {
        return Long.parseLong(account.text());
    }
}
