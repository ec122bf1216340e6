package io.lockservice.credentials;

import io.lockservice.text.SavedText;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file with certificates or keys (RFC 7468), as tools and editors save it: with a byte order mark, any line ends, and any text
 * between its blocks. The JDK parses the blocks, but its own reader for this format is still a preview.
 *
 * <p>The message of each {@link IllegalArgumentException} continues a sentence that begins with the name of the file.
 */
public final class Pem {
    /** The label of a certificate. */
    public static final String CERTIFICATE = "CERTIFICATE";

    /** The label of a certificate revocation list. */
    public static final String CRL = "X509 CRL";

    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)");

    private final byte[] bytes;
    private final String text;

    /** Takes the content of a file. Throws if it is UTF-16 or UTF-32 text. */
    public Pem(byte[] bytes) {
        SavedText.refuseWideEncodings(bytes);
        this.bytes = bytes.clone();
        // The blocks are ASCII, so the encoding of the comments between them does not matter.
        this.text = new String(bytes, StandardCharsets.UTF_8).replace("\ufeff", "");
    }

    /** What stands between a line {@code BEGIN} and its {@code END}. */
    public record Block(String label, String base64) {
        /** The content, for a block with the label {@link #CERTIFICATE}. */
        public X509Certificate certificate() {
            try {
                return (X509Certificate) x509().generateCertificate(new ByteArrayInputStream(der()));
            } catch (GeneralSecurityException damaged) {
                throw damaged(damaged);
            }
        }

        /** The content, for a block with the label {@link #CRL}. */
        public X509CRL crl() {
            try {
                return (X509CRL) x509().generateCRL(new ByteArrayInputStream(der()));
            } catch (GeneralSecurityException damaged) {
                throw damaged(damaged);
            }
        }

        /** The content, for a certificate or a block whose label has the word {@code PUBLIC}. */
        public PublicKey publicKey() {
            try {
                return label.equals(CERTIFICATE) ? certificate().getPublicKey() : KeyFormats.publicKey(der());
            } catch (GeneralSecurityException damaged) {
                throw damaged(damaged);
            }
        }

        private byte[] der() {
            try {
                return Base64.getMimeDecoder().decode(base64);
            } catch (IllegalArgumentException damaged) {
                throw damaged(damaged);
            }
        }

        private IllegalArgumentException damaged(Exception cause) {
            return new IllegalArgumentException(
                    "has a " + label + " that is damaged, incomplete or of an unknown type", cause);
        }

        /** Without the content, which may be secret. */
        @Override
        public String toString() {
            return label;
        }
    }

    /** The whole file, without a byte order mark. */
    public String text() {
        return text;
    }

    /** All blocks, in the order of the file. */
    public List<Block> blocks() {
        return BLOCK.matcher(text)
                .results()
                .map(found -> new Block(found.group(1), found.group(2)))
                .toList();
    }

    /** Whether the whole file is text. Blocks in another encoding, and files in the format DER, are not. */
    public boolean isText() {
        return text.chars().allMatch(c -> c >= ' ' || Character.isWhitespace(c));
    }

    /** Whether the file has only empty lines, and comments that begin with {@code #}. */
    public boolean isEmpty() {
        return text.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"));
    }

    /** The certificates: at least one. The file may also be in the formats DER and PKCS#7. */
    public List<X509Certificate> certificates() {
        List<X509Certificate> found = blocks().stream()
                .filter(block -> block.label().equals(CERTIFICATE))
                .map(Block::certificate)
                .toList();
        String none = "has no certificate in PEM format";
        try {
            if (found.isEmpty()) {
                found = x509().generateCertificates(new ByteArrayInputStream(bytes)).stream()
                        .map(X509Certificate.class::cast)
                        .toList();
            }
        } catch (GeneralSecurityException inNoFormat) {
            throw new IllegalArgumentException(none, inNoFormat);
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(none);
        }
        return found;
    }

    /**
     * The private key of {@code certificate}.
     *
     * @param certificateFile the name of the file with the certificate, for the message
     */
    public PrivateKey keyOf(X509Certificate certificate, String certificateFile) {
        if (text.contains("ENCRYPTED")) {
            throw new IllegalArgumentException(
                    "is encrypted; give one without a passphrase, which only this process may read");
        }
        Block block = blocks().stream()
                .filter(each -> each.label().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("has no private key in PEM format"));
        PublicKey open = certificate.getPublicKey();
        try {
            return KeyFormats.privateKey(block.label(), block.der(), open)
                    .filter(secret -> TlsKeys.match(secret, open))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "is not the key of " + certificateFile + "; give the one it was made with"));
        } catch (GeneralSecurityException unreadable) {
            throw new IllegalArgumentException(
                    "is damaged, or not a key of the types RSA, RSA-PSS, EC, Ed25519 and Ed448", unreadable);
        }
    }

    private static CertificateFactory x509() throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509");
    }
}
