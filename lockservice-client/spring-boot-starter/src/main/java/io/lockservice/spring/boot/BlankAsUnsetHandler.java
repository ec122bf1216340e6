package io.lockservice.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Gives the starter's properties their defaults if they are empty, as they are after {@code ${NAME:}}. */
final class BlankAsUnsetHandler extends AbstractBindHandler {
    private static final ConfigurationPropertyName STARTER = ConfigurationPropertyName.of("lockservice");

    private final Binder plain;

    BlankAsUnsetHandler(BindHandler parent, Environment environment) {
        super(parent);
        this.plain = Binder.get(environment);
    }

    /** For a property that is not bound: its value, or null if it is empty or not set. */
    static @Nullable String value(Environment environment, String property) {
        String value = environment.getProperty(property);
        return StringUtils.hasText(value) ? value : null;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        // A missing element would end its list, so empty ones are removed afterwards.
        boolean isEmpty = (STARTER.equals(name) || STARTER.isAncestorOf(name))
                && !name.isNumericIndex(name.getNumberOfElements() - 1)
                && plain.bind(name, Bindable.of(Object.class)).orElse(null) instanceof String text
                && text.isBlank();
        return super.onStart(
                name,
                isEmpty ? target.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY) : target,
                context);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        if (STARTER.isAncestorOf(name) && result instanceof List<?> all) {
            List<?> set =
                    all.stream().filter(each -> !each.toString().isBlank()).toList();
            return set.isEmpty() ? null : super.onSuccess(name, target, context, set);
        }
        return super.onSuccess(name, target, context, result);
    }
}
