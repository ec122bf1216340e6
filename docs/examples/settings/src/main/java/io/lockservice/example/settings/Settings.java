package io.lockservice.example.settings;

import io.lockservice.CellFile;
import io.lockservice.LockService;
import io.lockservice.Subscription;

/** Each instance keeps a file in memory, and reads that copy for its requests. A watch keeps the copy up to date. */
public final class Settings {
    private static final String FILE = "/ls/local/examples/settings";
    private static final String DEFAULT = "color=blue";

    private static volatile String current = DEFAULT;

    private Settings() {}

    static void main(String[] arguments) throws InterruptedException {
        try (LockService cell = LockService.builder().startInBackground(true).connect()) {
            if (arguments.length == 2 && arguments[0].equals("set")) {
                cell.write(FILE, arguments[1]);
            } else if (arguments.length == 1 && arguments[0].equals("serve")) {
                serve(cell);
            } else {
                System.err.println("usage: settings.jar serve | set VALUE");
                System.exit(2);
            }
        }
    }

    private static void serve(LockService cell) throws InterruptedException {
        Subscription settings = cell.watch(FILE, file -> {
            current = file.map(CellFile::text).orElse(DEFAULT);
            IO.println("the settings are " + current);
        });
        // No request may see the default by mistake, so a start during an outage waits here.
        settings.started().join();
        while (true) {
            IO.println("a request is answered with " + current);
            Thread.sleep(1_000);
        }
    }
}
