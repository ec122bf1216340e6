package io.lockservice.client.calls;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Replaces JSpecify's annotation in this package, because {@link Records} reads it at run time. Builds often exclude jars that have only
 * annotations, and the module path does not resolve them.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE_USE)
@interface Nullable {}
