package io.lockservice.spring.boot.config;

import java.lang.reflect.Constructor;
import java.util.Map;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/** Runs the post-processors of the start again. Spring Cloud's refresher would skip those with the interface of Spring Boot 3. */
record PostProcessors(ConfigurableApplicationContext context, ImportedSettings settings) {
    /** The property source that keeps Spring Boot from reading its files and its other imports again. */
    static final String NO_IMPORTS = "lockserviceNoImports";

    private static final Map<String, Object> NO_LOCATIONS =
            Map.of("spring.config.import", "", "spring.config.location", "", "spring.config.additional-location", "");

    /** The property sources that a start with these files would have. */
    MutablePropertySources runOn(ImportedSettings.State state) {
        StandardEnvironment input = environmentOf(settings.local());
        state.addTo(input.getPropertySources());
        input.getPropertySources().addFirst(new MapPropertySource(NO_IMPORTS, NO_LOCATIONS));
        ConfigurationPropertySources.attach(input);
        // Spring Boot 4 has moved the listener, and the bootstrap context, which Spring Cloud keeps as a bean.
        Constructor<?> prepared = ApplicationEnvironmentPreparedEvent.class.getConstructors()[0];
        ApplicationEvent event = (ApplicationEvent) BeanUtils.instantiateClass(
                prepared,
                context.getBean(prepared.getParameterTypes()[0]),
                settings.application(),
                new String[0],
                input);
        settings.application().getListeners().stream()
                .map(Object::getClass)
                .filter(type -> type.getSimpleName().equals("EnvironmentPostProcessorApplicationListener"))
                .forEach(type -> BeanUtils.instantiateClass(type, SmartApplicationListener.class)
                        .onApplicationEvent(event));
        input.getPropertySources().remove(NO_IMPORTS);
        return input.getPropertySources();
    }

    /** An environment like the application's, with these sources. */
    StandardEnvironment environmentOf(MutablePropertySources all) {
        StandardEnvironment copy = new StandardEnvironment() {
            @Override
            protected void customizePropertySources(MutablePropertySources unused) {}
        };
        all.forEach(copy.getPropertySources()::addLast);
        ConfigurationPropertySources.attach(copy);
        copy.setActiveProfiles(context.getEnvironment().getActiveProfiles());
        copy.setDefaultProfiles(context.getEnvironment().getDefaultProfiles());
        copy.setConversionService(context.getEnvironment().getConversionService());
        return copy;
    }
}
