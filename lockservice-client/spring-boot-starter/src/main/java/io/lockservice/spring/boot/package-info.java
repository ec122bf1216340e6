/**
 * Configures the client and its adapters for Spring Boot, as {@code docs/using/spring-boot.md} describes.
 *
 * <p>Each library that an application may lack has an auto-configuration of its own. Only that class, and the classes that it
 * creates, may use the library.
 */
@NullMarked
package io.lockservice.spring.boot;

import org.jspecify.annotations.NullMarked;
