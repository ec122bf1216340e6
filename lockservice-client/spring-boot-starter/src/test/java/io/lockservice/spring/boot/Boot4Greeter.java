package io.lockservice.spring.boot;

import org.springframework.boot.EnvironmentPostProcessor;

/** A separate file, because it cannot be compiled against Spring Boot 3.5. */
class Boot4Greeter extends SettingsPostProcessorsTest.Greeter implements EnvironmentPostProcessor {}
