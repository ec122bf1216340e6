package io.lockservice.server.http.request;

import io.lockservice.api.Name;
import io.lockservice.api.PercentText;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;

/**
 * Parses names in the path of a URL. Nothing is normalized. Either each component is percent-encoded, or the whole name
 * with its slashes, because clients that are generated from the OpenAPI description send every parameter like that.
 */
public final class NamePath {
    private NamePath() {}

    /**
     * Parses {@code rawPath}, the part of the path after the resource.
     *
     * @throws ProblemException {@link ProblemCode#BAD_NAME} or {@link ProblemCode#WRONG_CELL}
     */
    public static Name parse(String rawPath, String cell) {
        if (rawPath.indexOf('%') < 0) {
            return Name.parse(PercentText.decode(rawPath), cell);
        }
        String whole = rawPath.indexOf('/', 1) < 0 ? PercentText.decode(rawPath.substring(1)) : "";
        if (whole.startsWith("/")) {
            return Name.parse(whole, cell);
        }
        String[] components = rawPath.split("/", -1);
        for (int i = 0; i < components.length; i++) {
            components[i] = PercentText.decode(components[i]);
            if (components[i].indexOf('/') >= 0) {
                throw new ProblemException(
                        ProblemCode.BAD_NAME, "a component of a name has no '/', also not encoded as %2F");
            }
        }
        return Name.parse(String.join("/", components), cell);
    }
}
