package io.lockservice.spring.boot;

import io.lockservice.LockService;
import io.lockservice.client.service.ServiceParts;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;

/** The application's own {@link LockService} bean, if the starter can share its connection. */
record OwnService(String bean, ServiceParts parts) {
    /** The name of the starter's bean. Applications often have one named {@code lockService} already. */
    static final String OF_STARTER = "lockServiceEntryPoint";

    /** The names of the application's beans. */
    static List<String> names(ConfigurableListableBeanFactory beans) {
        return beans.containsBean(OF_STARTER)
                ? List.of()
                : List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, LockService.class, true, false));
    }

    /** Creates the bean if it does not exist yet. */
    static Optional<OwnService> find(ConfigurableListableBeanFactory beans) {
        List<String> names = names(beans);
        // A bean of another scope closes its connection while the application runs.
        if (names.isEmpty() || !names.stream().allMatch(beans::isSingleton)) {
            return Optional.empty();
        }
        try {
            NamedBeanHolder<LockService> own = beans.resolveNamedBean(LockService.class);
            return ServiceParts.of(own.getBeanInstance()).map(parts -> new OwnService(own.getBeanName(), parts));
        } catch (NoSuchBeanDefinitionException noneIsPrimary) {
            return Optional.empty();
        } catch (BeanCreationException failure) {
            // The bean is built on the starter's beans, so those cannot be built on it.
            if (failure.contains(BeanCurrentlyInCreationException.class)) {
                return Optional.empty();
            }
            throw failure;
        }
    }
}
