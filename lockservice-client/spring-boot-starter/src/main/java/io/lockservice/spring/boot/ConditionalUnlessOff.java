package io.lockservice.spring.boot;

import io.lockservice.spring.boot.config.OtherStarter;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches unless one of these properties is false. Spring Boot's own conditions take an empty value for false. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Conditional(ConditionalUnlessOff.NotOff.class)
@interface ConditionalUnlessOff {
    String[] value();

    /** Reads every such annotation, also the one of {@link ConditionalOnClient}. */
    final class NotOff extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            if (OtherStarter.takesOver()) {
                return ConditionOutcome.noMatch("lockservice-spring-boot-starter is on the class path");
            }
            for (MergedAnnotation<ConditionalUnlessOff> each :
                    metadata.getAnnotations().stream(ConditionalUnlessOff.class).toList()) {
                for (String property : each.getStringArray(MergedAnnotation.VALUE)) {
                    if (isOff(context.getEnvironment(), property)) {
                        return ConditionOutcome.noMatch(property + " is false");
                    }
                }
            }
            return ConditionOutcome.match("no property switches it off");
        }

        private static boolean isOff(Environment environment, String property) {
            return !Binder.get(environment).bind(property, Boolean.class).orElse(true);
        }
    }
}
