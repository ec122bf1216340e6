package io.lockservice.server.names;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import java.nio.file.Path;
import javax.naming.NamingException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real replica looks up the host of an instance. Every machine knows this host without a DNS server. */
@Tag("long")
final class HostOfInstanceTest {
    @Test
    void theAnswerHasTheAddressOfAnAllowedHost(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, "paris", 1, "dns: {allowedDomains: [localhost]}", "dns")) {
            cell.started();
            cell.send(1, "PUT", "/v1/services/db/a", "{\"address\":\"localhost\",\"port\":5432,\"leaseMs\":600000}");
            // Like dnsmasq, this resolver follows no alias.
            Waiting.await("the name has the address")
                    .ignoreExceptionsInstanceOf(NamingException.class)
                    .until(() -> DnsContractTest.recordsAt(cell.replica(1).dnsPort(), "db.service.paris.ls", "A")
                            .contains("127.0.0.1"));
        }
    }
}
