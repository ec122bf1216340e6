package io.lockservice.client.internal.libraries;

/** The same classes are in the full jars, and in the shaded ones below {@code io.lockservice.shaded}. This tells the two apart. */
public final class Shading {
    private static final String PART = ".shaded.";

    private Shading() {}

    /** Whether this is the shaded client. */
    public static boolean isOn() {
        return Shading.class.getName().contains(PART);
    }

    /**
     * Whether this is a shaded jar, and the class path also has the full jar with this class.
     *
     * @param className may be a literal, because shading rewrites that too
     */
    public static boolean isBesideOriginal(String className) {
        return isOn()
                && Shading.class.getResource("/" + className.replace(PART, ".").replace('.', '/') + ".class") != null;
    }
}
