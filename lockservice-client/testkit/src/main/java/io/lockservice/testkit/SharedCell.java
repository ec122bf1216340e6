package io.lockservice.testkit;

import org.jspecify.annotations.Nullable;

/** The cell of {@link TestCell#shared}. */
final class SharedCell {
    private static @Nullable TestCell cell;

    private SharedCell() {}

    static synchronized TestCell get() {
        if (cell == null) {
            TestCell started = TestCell.builder().start(true);
            started.properties(TestCell.APPLICATION).forEach(System::setProperty);
            cell = started;
        }
        return cell;
    }
}
