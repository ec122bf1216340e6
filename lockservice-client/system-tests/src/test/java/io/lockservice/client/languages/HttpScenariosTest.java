package io.lockservice.client.languages;

import org.junit.jupiter.api.Tag;

/** The scenarios by plain HTTP. */
@Tag("clients")
class HttpScenariosTest extends ScenariosTest {
    @Override
    boolean usesChannel() {
        return false;
    }
}
