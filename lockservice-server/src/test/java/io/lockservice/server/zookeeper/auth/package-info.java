@NullMarked
package io.lockservice.server.zookeeper.auth;

import org.jspecify.annotations.NullMarked;
