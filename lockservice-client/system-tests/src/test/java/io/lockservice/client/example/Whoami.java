package io.lockservice.client.example;

import io.lockservice.LockService;
import java.nio.file.Path;

class Whoami {
    void main(String[] urls) throws InterruptedException {
        try (var cell = LockService.builder()
                .urls(urls)
                .authority(Path.of("certs/authority.pem"))
                .certificate(Path.of("certs/operator.pem"), Path.of("certs/operator.key"))
                .connect()) {
            IO.println(cell.request("GET", "/v1/whoami", ""));
        }
    }
}
