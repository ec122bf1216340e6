package io.lockservice.client.certs;

import io.lockservice.client.internal.FileReplacement;
import io.lockservice.credentials.Pem;
import io.lockservice.text.FileFailure;
import io.lockservice.text.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;

/** A file with certificates or a key. Others never see it half written. */
record PemFile(Path path) {
    private static final int LINE_LENGTH = 64;

    boolean exists() {
        return Files.exists(path);
    }

    /** The first certificate. */
    X509Certificate certificate() {
        try {
            return new Pem(read()).certificates().get(0);
        } catch (IllegalArgumentException e) {
            throw new CertificateFilesException(path + " is not a certificate; restore it or move it away", e);
        }
    }

    PrivateKey keyOf(PemFile certificate) {
        try {
            return new Pem(read())
                    .keyOf(certificate.certificate(), certificate.path().toString());
        } catch (IllegalArgumentException e) {
            throw new CertificateFilesException(path + " " + e.getMessage(), e);
        }
    }

    /** Replaces an existing certificate. */
    void write(X509Certificate certificate) {
        replace(text(certificate));
    }

    /** Adds a certificate below a comment, and creates the file if it is missing. */
    void append(String comment, X509Certificate certificate) {
        String before;
        try {
            before = exists() ? SavedText.decode(read()) : "";
        } catch (IllegalArgumentException e) {
            throw new CertificateFilesException(path + " " + e.getMessage(), e);
        }
        String separator = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
        replace(before + separator + "# " + comment + "\n" + text(certificate));
    }

    /** Only the owner of the file can read it. Fails if the file exists. */
    void write(PrivateKey key) {
        write(text("PRIVATE KEY", key.getEncoded()), FileReplacement.privateFileMode(path));
    }

    void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw failure("cannot delete", e);
        }
    }

    private byte[] read() {
        try {
            return Files.readAllBytes(path);
        } catch (IOException e) {
            throw failure("cannot read", e);
        }
    }

    private static String text(X509Certificate certificate) {
        try {
            return text(Pem.CERTIFICATE, certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate that has no encoding", e);
        }
    }

    private static String text(String label, byte[] der) {
        String body = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    private void replace(String text) {
        try {
            FileReplacement.replace(path, text.getBytes(StandardCharsets.UTF_8), false);
        } catch (IOException e) {
            throw failure("cannot write", e);
        }
    }

    private void write(String text, FileAttribute<?>[] attributes) {
        Path part = path.resolveSibling(path.getFileName() + ".part");
        try {
            Files.deleteIfExists(part);
            Files.createFile(part, attributes);
            Files.writeString(part, text);
            Files.move(part, path);
        } catch (IOException e) {
            throw failure("cannot write", e);
        }
    }

    private CertificateFilesException failure(String what, IOException why) {
        String reason = FileFailure.reason(why);
        return new CertificateFilesException(
                what + " " + (reason.contains(path.toString()) ? reason : path + ": " + reason), why);
    }
}
