package io.lockservice.client.example;

import io.lockservice.Fence;
import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.LockService;

/** The program of docs/using/fencing.md. */
class LateWrite {
    void main(String[] urls) throws Exception {
        String lock = "/ls/local/app/primary";
        Fence resource = Fence.inMemory();
        try (LockService cell = LockService.connect(urls)) {
            Hold former = cell.lock(lock);
            former.close();
            try (Hold current = cell.lock(lock)) {
                IO.println(resource.write(lock, current.token(), () -> "the holder writes"));
                IO.println(resource.write(lock, former.token(), () -> "the former holder writes"));
            } catch (LockLostException e) {
                IO.println("the former holder is refused");
            }
        }
    }
}
