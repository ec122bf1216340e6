package io.lockservice.client.languages;

/** The scenarios in a cell of the last release, by plain HTTP. */
class ReleasedCellHttpScenariosTest extends ReleasedCellScenariosTest {
    @Override
    boolean usesChannel() {
        return false;
    }
}
