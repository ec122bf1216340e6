package com.example.orders;

import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;

@Controller
public class Orders {
    private static final String COUNT = "/ls/local/orders/count";

    private final LockService cell;

    Orders(LockService cell) {
        this.cell = cell;
    }

    /** These calls block, and Micronaut would run them on an event loop by default. */
    @Post("number")
    @ExecuteOn(TaskExecutors.BLOCKING)
    public String number() throws InterruptedException {
        try (Hold hold = cell.lock("/ls/local/orders/numbers")) {
            int next =
                    cell.read(COUNT).map(file -> Integer.parseInt(file.text())).orElse(0) + 1;
            cell.write(COUNT, Integer.toString(next), WriteOption.fencedBy(hold));
            return Integer.toString(next);
        }
    }
}
