package io.lockservice.spring.boot;

import io.lockservice.LockOption;

/** The service instance as which the starter registers the application. This interface does not depend on Spring Cloud. */
interface OwnInstance {
    /** Returns the option that gives the instance a tag while the application holds an election's lock. */
    LockOption advertise(String tag);
}
