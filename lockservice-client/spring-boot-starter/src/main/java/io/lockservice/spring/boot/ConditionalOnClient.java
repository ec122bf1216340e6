package io.lockservice.spring.boot;

import io.lockservice.client.LockServiceClient;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;

/** For the configuration of an adapter: it needs the starter to be on, and a client. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ConditionalUnlessOff("lockservice.enabled")
@ConditionalOnSingleCandidate(LockServiceClient.class)
@interface ConditionalOnClient {}
