package com.example.leaders;

import io.lockservice.CellFile;
import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.Leads;
import io.lockservice.LockService;
import io.lockservice.WriteOption;
import java.time.Duration;
import org.springframework.stereotype.Component;

@Component
@Leads("importer")
public class Importer implements LeaderWork<RuntimeException> {
    private static final String POSITION = "/ls/local/orders/position";
    private final LockService cell;

    Importer(LockService cell) {
        this.cell = cell;
    }

    @Override
    public void lead(Hold hold) throws InterruptedException {
        long position = Long.parseLong(cell.read(POSITION).map(CellFile::text).orElse("0"));
        try {
            while (!hold.waitLost(Duration.ofMillis(500))) {
                System.out.println("imports record " + position);
                position++;
            }
        } finally {
            cell.write(POSITION, Long.toString(position), WriteOption.fencedBy(hold));
        }
    }
}
