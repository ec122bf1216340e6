package io.lockservice.client.certs;

/** A file cannot be used. The message names the file and says what to do. */
public final class CertificateFilesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CertificateFilesException(String message) {
        super(message);
    }

    CertificateFilesException(String message, Throwable cause) {
        super(message, cause);
    }
}
