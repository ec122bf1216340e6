package io.lockservice.spring.boot.methods;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * A method as a bean implements it.
 *
 * @param type the class of the bean, which may have inherited the method
 */
record BeanMethod(Class<?> type, Method method) {
    /** Finds the implementation of {@code method}, which may belong to an interface, in a bean or in the target of a proxy. */
    static BeanMethod of(Object bean, Method method) {
        Class<?> type = typeOf(bean);
        return new BeanMethod(type, AopUtils.getMostSpecificMethod(method, type));
    }

    /** Returns the class that the application has written, without Spring's proxies and subclasses. */
    static Class<?> typeOf(Object bean) {
        return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
    }

    /** Also finds the annotations of overridden methods, and meta-annotations. */
    <A extends Annotation> @Nullable A annotation(Class<A> annotation) {
        return AnnotatedElementUtils.findMergedAnnotation(method, annotation);
    }

    boolean isAsync() {
        return annotation(Async.class) != null || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    /** Returns a name such as {@code Reports.write}. The default name of a job depends on this format. */
    String shortName() {
        return ClassUtils.getShortName(type) + "." + method.getName();
    }
}
