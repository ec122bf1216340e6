package io.lockservice.comparison.result;

/** The language of the clients in a measurement. */
public enum Language {
    JAVA("Java"),
    GO("Go"),
    PYTHON("Python"),
    NODE("Node");

    private final String label;

    Language(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
