package io.lockservice.server.http.resource.service;

import io.lockservice.api.InstanceMark;
import io.lockservice.api.LeaderMarks;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.check.Check;

/** The names of instances and their marks. Throws a bad name for an id that cannot be used. */
final class InstanceNames {
    private InstanceNames() {}

    static Name checked(Name instance) {
        if (InstanceMark.of(instance) != null) {
            throw new ProblemException(
                    ProblemCode.BAD_NAME,
                    "ids that begin with .drain:, .check: or .headers: are the cell's own; choose another");
        } else if (LeaderMarks.isDirectory(instance)) {
            throw new ProblemException(ProblemCode.BAD_NAME, "the id .leaders is the cell's own; choose another");
        }
        return instance;
    }

    static Name markOf(Name instance, InstanceMark mark) {
        if (!mark.fitsBeside(instance)) {
            throw new ProblemException(
                    ProblemCode.BAD_NAME,
                    "an instance that is checked or drained needs an id of at most 248 bytes, and of 246 if its check has headers");
        }
        return mark.beside(instance);
    }

    static Name serviceOf(Name instance) {
        return Check.present(instance.parent(), "an instance is in a service");
    }
}
