package io.lockservice.client.certs;

import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The certificates of a cell in one directory. {@code authority.pem} has signed the others; for each {@link Subject} there are
 * {@code NAME.pem} and {@code NAME.key}. Only the owner of the files can read the keys. No key is replaced unless it was revoked.
 */
public final class CertificateDirectory {
    /** The name of the files of the certificate authority. */
    public static final String AUTHORITY = "authority";

    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3_650);
    private static final String CERTIFICATE = ".pem";

    private final Path directory;
    private final Clock clock;
    private final Duration lifetime;

    /**
     * A directory, which is created if it does not exist.
     *
     * @param clock the time from which new certificates are valid
     * @param lifetime how long they are valid; the CA is valid for ten years
     */
    public CertificateDirectory(Path directory, Clock clock, Duration lifetime) {
        this.directory = directory;
        this.clock = clock;
        this.lifetime = lifetime;
    }

    /** What was done with a certificate. */
    public enum Change {
        /** There was none. */
        CREATED,
        /** It was replaced by one that is valid for longer, for the same key. */
        RENEWED,
        /** It stayed as it was. */
        KEPT,
        /** It was added to the revocation list, and its key was deleted. */
        WITHDRAWN
    }

    /**
     * A certificate in the directory.
     *
     * @param name the name of its files and its common name, except for the CA
     * @param hosts for a replica, its host names and IP addresses
     * @param expires the last day on which it is valid, in UTC
     */
    public record Entry(String name, List<String> hosts, LocalDate expires, Change change) {}

    /** The file with the certificate of the CA, which replicas and clients trust. */
    public Path authority() {
        return directory.resolve(AUTHORITY + CERTIFICATE);
    }

    /** The file with the certificate of this replica or client. */
    public Path certificate(String name) {
        return directory.resolve(name + CERTIFICATE);
    }

    /** The file with the private key of this replica or client. */
    public Path key(String name) {
        return directory.resolve(name + ".key");
    }

    /** The revocation list. Replicas look for it beside the CA's certificate. */
    public Path withdrawn() {
        return directory.resolve("withdrawn.txt");
    }

    /**
     * Moves certificates to {@link #withdrawn}, and deletes their keys, so that {@link #add} creates new ones for these names. Does not need the CA's key.
     *
     * @throws CertificateFilesException if one of them is not in the directory. Nothing was revoked then
     */
    public List<Entry> withdraw(List<String> names) {
        Map<String, X509Certificate> found = new LinkedHashMap<>();
        for (String name : names) {
            if (name.equals(AUTHORITY)) {
                throw new CertificateFilesException(
                        "the CA cannot be revoked; use another directory to start with a new one");
            }
            if (!Subject.isName(name) || !Files.exists(certificate(name))) {
                throw new CertificateFilesException(directory + " has no certificate of '" + name
                        + "'; give the name of a replica or client, such as" + " billing for billing.pem");
            }
            found.put(name, new PemFile(certificate(name)).certificate());
        }
        List<Entry> entries = new ArrayList<>();
        found.forEach((name, certificate) -> {
            new PemFile(withdrawn()).append(name + ", revoked on " + LocalDate.now(clock), certificate);
            new PemFile(key(name)).delete();
            new PemFile(certificate(name)).delete();
            entries.add(entry(name, certificate, Change.WITHDRAWN));
        });
        return entries;
    }

    /**
     * Creates the certificates that are missing, and the CA if there is none.
     *
     * @return the CA and these subjects
     * @throws CertificateFilesException if a file cannot be used, or has other hosts than its subject. No certificate was
     *     written then, unless writing one has failed
     */
    public List<Entry> add(List<Subject> subjects) {
        return make(subjects, false);
    }

    /**
     * Replaces certificates by new ones for the same keys, and creates those that are missing.
     *
     * @param subjects the owners of the certificates to renew; if empty, all certificates in the directory are renewed
     * @return the CA and these subjects
     * @throws CertificateFilesException as in {@link #add}
     */
    public List<Entry> renew(List<Subject> subjects) {
        return make(subjects.isEmpty() ? present() : subjects, true);
    }

    private List<Entry> make(List<Subject> subjects, boolean renew) {
        boolean isNew = !Files.exists(authority()) && !Files.exists(key(AUTHORITY));
        CertificateAuthority authority =
                isNew ? CertificateAuthority.create(clock.instant(), AUTHORITY_LIFETIME) : existingAuthority();
        for (Subject subject : subjects) {
            check(subject, authority, renew);
        }
        if (isNew) {
            createDirectory();
            new PemFile(key(AUTHORITY)).write(authority.key());
            new PemFile(authority()).write(authority.certificate());
        }
        List<Entry> entries = new ArrayList<>();
        entries.add(entry(AUTHORITY, authority.certificate(), isNew ? Change.CREATED : Change.KEPT));
        for (Subject subject : subjects) {
            entries.add(make(subject, authority, renew));
        }
        return entries;
    }

    private Entry make(Subject subject, CertificateAuthority authority, boolean renew) {
        PemFile file = new PemFile(certificate(subject.name()));
        if (file.exists() && !renew) {
            return entry(subject.name(), file.certificate(), Change.KEPT);
        }
        boolean isNew = !file.exists();
        PublicKey owner = isNew ? newKey(subject) : file.certificate().getPublicKey();
        X509Certificate signed = authority.sign(subject, owner, clock.instant(), lifetime);
        file.write(signed);
        return entry(subject.name(), signed, isNew ? Change.CREATED : Change.RENEWED);
    }

    private PublicKey newKey(Subject subject) {
        KeyPair keys = CertificateAuthority.newKeys();
        new PemFile(key(subject.name())).write(keys.getPrivate());
        return keys.getPublic();
    }

    private CertificateAuthority existingAuthority() {
        for (Path file : List.of(authority(), key(AUTHORITY))) {
            if (!Files.exists(file)) {
                throw new CertificateFilesException(
                        file + " is missing; put it back, or use another directory to start with a new CA");
            }
        }
        X509Certificate certificate = new PemFile(authority()).certificate();
        if (certificate.getBasicConstraints() < 0) {
            throw new CertificateFilesException(authority() + " is not the certificate of a CA; restore it");
        }
        PrivateKey key = new PemFile(key(AUTHORITY)).keyOf(new PemFile(authority()));
        if (CertificateAuthority.algorithm(key) == null) {
            throw new CertificateFilesException(key(AUTHORITY) + " has the type " + key.getAlgorithm()
                    + "; only RSA, EC, Ed25519 and Ed448 can sign here, so"
                    + " create the certificates with the tool of this CA");
        }
        if (!certificate.getNotAfter().toInstant().isAfter(clock.instant())) {
            throw new CertificateFilesException(
                    authority() + " has expired; use another directory to start with a new CA");
        }
        return new CertificateAuthority(certificate, key);
    }

    /** Finds every reason to refuse before the first file is written. */
    private void check(Subject subject, CertificateAuthority authority, boolean renew) {
        Path file = certificate(subject.name());
        Path key = key(subject.name());
        if (!Files.exists(file)) {
            if (Files.exists(key)) {
                throw new CertificateFilesException(
                        key + " exists without its certificate; restore " + file + ", or move the key away");
            }
            return;
        }
        X509Certificate present = new PemFile(file).certificate();
        if (renew) {
            return;
        }
        if (!isSigned(present, authority)) {
            throw new CertificateFilesException(
                    file + " was signed by a CA other than " + authority() + "; renew it, or move it away");
        }
        List<String> hosts = hosts(present);
        if (!hosts.equals(subject.hosts())) {
            throw new CertificateFilesException(
                    file + " is valid for " + (hosts.isEmpty() ? "no host" : String.join(", ", hosts)) + ", not for "
                            + String.join(", ", subject.hosts()) + "; renew it to change that");
        }
    }

    /** The subjects of the certificates in the directory that its CA has signed. */
    private List<Subject> present() {
        CertificateAuthority authority = existingAuthority();
        List<Subject> subjects = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + CERTIFICATE)) {
            Collection<Path> sorted = new TreeSet<>();
            files.forEach(sorted::add);
            sorted.remove(authority());
            for (Path file : sorted) {
                X509Certificate certificate = new PemFile(file).certificate();
                if (isSigned(certificate, authority)) {
                    String name = file.getFileName().toString();
                    subjects.add(
                            new Subject(name.substring(0, name.length() - CERTIFICATE.length()), hosts(certificate)));
                }
            }
        } catch (IOException e) {
            throw new CertificateFilesException("cannot list " + FileFailure.reason(e), e);
        }
        return subjects;
    }

    private void createDirectory() {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new CertificateFilesException("cannot create the directory " + FileFailure.reason(e), e);
        }
    }

    private static boolean isSigned(X509Certificate certificate, CertificateAuthority authority) {
        try {
            certificate.verify(authority.certificate().getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** The host names and IP addresses in a certificate, in the order of {@link Subject#replica}. */
    private static List<String> hosts(X509Certificate certificate) {
        TreeSet<String> hosts = new TreeSet<>();
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names != null) {
                // A name is a pair of its type and its text.
                names.forEach(name -> hosts.add(Subject.plain(String.valueOf(name.get(1)))));
            }
        } catch (CertificateParsingException e) {
            throw new CertificateFilesException("a certificate has damaged host names: " + e.getMessage(), e);
        }
        return List.copyOf(hosts);
    }

    private static Entry entry(String name, X509Certificate certificate, Change change) {
        LocalDate expires = LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC);
        return new Entry(name, hosts(certificate), expires, change);
    }
}
