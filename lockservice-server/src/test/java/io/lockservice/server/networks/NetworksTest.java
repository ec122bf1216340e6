package io.lockservice.server.networks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NetworksTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.2.0/23, 127.0.3.255, true",
        "127.0.2.0/23, 127.0.4.0, false",
        "127.0.2.0/23, 127.0.1.255, false",
        "127.0.0.2, 127.0.0.2, true",
        "127.0.0.2, 127.0.0.3, false",
        "127.0.0.0/8, ::ffff:127.0.0.1, true",
        "::/0, ::ffff:127.0.0.1, false",
        "::/0, 127.0.0.1, false",
        "0.0.0.0/0, 127.0.0.1, true"
    })
    void containsOnlyItsAddresses(String network, String address, boolean expected) {
        assertEquals(
                expected, Networks.of(List.of(network)).contains(Objects.requireNonNull(Networks.literal(address))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "*",
                "localhost",
                "127/8",
                "127.0.0.0/",
                "127.0.0.0/33",
                "127.0.0.1/8",
                "127.0.0.0/-1",
                "0177.0.0.0/8"
            })
    void refusesWhatCouldMeanSomethingElse(String text) {
        assertThrows(IllegalArgumentException.class, () -> Networks.of(List.of(text)));
    }
}
