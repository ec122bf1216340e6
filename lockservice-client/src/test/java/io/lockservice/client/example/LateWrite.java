package io.lockservice.client.example;

import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.client.fencing.StaleTokenException;
import io.lockservice.client.fencing.TokenGuard;

/** The program of docs/using/fencing.md. */
class LateWrite {
    public static void main(String[] urls) throws Exception {
        String lock = "/ls/local/app/primary";
        TokenGuard resource = TokenGuard.inMemory();
        try (LockService cell = LockService.connect(urls)) {
            Hold former = cell.lock(lock);
            former.close();
            try (Hold current = cell.lock(lock)) {
                System.out.println(resource.write(lock, current.token(), () -> "the holder writes"));
                System.out.println(resource.write(lock, former.token(), () -> "the former holder writes"));
            } catch (StaleTokenException e) {
                System.out.println("the former holder is refused");
            }
        }
    }
}
