/** Makes Spring Cloud's load balancer follow the weights of service instances. Not for applications. */
@NullMarked
package io.lockservice.spring.boot.balancer;

import org.jspecify.annotations.NullMarked;
