package io.lockservice.server.zookeeper.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.server.zookeeper.auth.ZnodeAcl.Permission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.login.LoginException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressesTest {
    private static ZnodeAcl writers(String network) {
        return new ZnodeAcl(List.of(new ZnodeAcl.Entry(2, new ZnodeAcl.Id("ip", network))));
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.0/17,      10.1.127.255,               true",
        "10.1.0.0/17,      10.1.128.0,                 false",
        "10.1.2.3/17,      10.1.0.0,                   true",
        "10.1.0.0/17,      10.0.255.255,               false",
        "0.0.0.0/0,        255.255.255.255,            true",
        "0.0.0.0/0,        0:0:0:0:0:0:0:1,            false",
        "::/0,             10.1.2.3,                   false",
        "::1,              0:0:0:0:0:0:0:1,            true",
        "2001:DB8::/33,    2001:db8:7fff:0:0:0:0:9,    true",
        "2001:db8::/33,    2001:db8:8000:0:0:0:0:0,    false",
        "fe80::/10,        fe80:0:0:0:1:2:3:4%eth0,    true"
    })
    void aNetworkGivesItsPermissionToItsAddresses(String network, String host, boolean isWithin) {
        Logins client = new Logins(Set.of(), host, List.of());
        Ledger ledger = Ledger.created(1, false, Map.of(ZnodeAcl.ATTRIBUTE, client.attribute(writers(network))));
        assertEquals(writers(network), ZnodeAcl.of(ledger));
        for (Permission each : Permission.values()) {
            Request.Expect check =
                    new Request.Expect(Name.root("a"), null, null, client.checkedAttribute(), client.words(each));
            assertEquals(isWithin && each == Permission.WRITE, check.admits(ledger), each.name());
        }
    }

    @ParameterizedTest
    @CsvSource({"128.0.0.0/1", "::/0"})
    void noNameOfALoginLiesInANetwork(String network) throws LoginException {
        for (int length = 0; length < 40; length++) {
            Logins client = new Logins(Set.of(), "10.0.0.1", List.of());
            client.addSasl("n".repeat(length));
            Ledger ledger = Ledger.created(1, false, Map.of(ZnodeAcl.ATTRIBUTE, client.attribute(writers(network))));
            assertFalse(
                    new Request.Expect(
                                    Name.root("a"),
                                    null,
                                    null,
                                    client.checkedAttribute(),
                                    client.words(Permission.WRITE))
                            .admits(ledger),
                    "a name of length " + length);
        }
    }
}
