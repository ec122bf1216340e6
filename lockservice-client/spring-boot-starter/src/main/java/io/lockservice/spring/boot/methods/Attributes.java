package io.lockservice.spring.boot.methods;

import io.lockservice.LockOption;
import io.lockservice.client.internal.lock.EscapedName;
import io.lockservice.client.protocol.Checked;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.PropertyResolver;

/**
 * Resolves the placeholders in the attributes of an annotation, and parses the results.
 *
 * @param owner the annotated element, as error messages name it, such as {@code the bean importer}
 */
public record Attributes(PropertyResolver properties, String owner) {
    public String text(String value) {
        return properties.resolveRequiredPlaceholders(value);
    }

    /** Returns the full name of a node. A value that does not start with a slash is a name in {@code directory}. */
    public String nodeName(String value, Supplier<String> directory) {
        String name = text(value);
        if (name.isEmpty()) {
            throw misuse("has an empty name in its annotation");
        }
        return Checked.nodeName(
                "the lock of " + owner, name.startsWith("/") ? name : EscapedName.in(directory.get(), name));
    }

    /** Returns an empty result if the attribute is not set. */
    public Optional<Duration> duration(String attribute, String value) {
        String text = text(value).strip();
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(Checked.wait(DurationStyle.detectAndParse(text)));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalStateException(
                    "the " + attribute + " of " + owner + " must be a duration such as 60s, not " + text, invalid);
        }
    }

    /** Returns an empty result if the attribute is not set. */
    public Optional<LockOption> maxHold(String value) {
        return duration("maxHold", value).map(LockOption::maxHold);
    }

    /** Returns the error for an annotation that cannot work. {@code problem} continues a sentence whose subject is the owner. */
    public IllegalStateException misuse(String problem) {
        return new IllegalStateException(owner + " " + problem);
    }
}
