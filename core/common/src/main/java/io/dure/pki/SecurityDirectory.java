package io.dure.pki;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The {@code security} subdirectory of a node's data directory, which holds the cluster's CA and
 * this node's certificate. A node that has it runs in secure mode regardless of its options. Only
 * the owner can read it.
 *
 * <p>Not thread-safe.
 */
public final class SecurityDirectory {
  public static final String NAME = "security";

  /**
   * A certificate is renewed when less validity than this remains, which leaves months for retries.
   */
  private static final Duration RENEWAL_WINDOW = ClusterCa.NODE_VALIDITY.dividedBy(3);

  /** An earlier time indicates that the clock was never set. */
  private static final Instant EARLIEST = Instant.parse("2026-01-01T00:00:00Z");

  private final Path directory;

  private SecurityDirectory(Path directory) {
    this.directory = directory;
  }

  /**
   * @param data the node's data directory, which must exist before anything is stored
   */
  public static SecurityDirectory in(Path data) {
    return new SecurityDirectory(data.resolve(NAME));
  }

  /** Returns whether a CA is stored. */
  public boolean exists() {
    return Files.exists(caKey());
  }

  private Path caKey() {
    return directory.resolve("ca.key");
  }

  /** Returns the file with the CA certificates, which is the trust store of nodes and clients. */
  public Path caCertificate() {
    return directory.resolve("ca.pem");
  }

  /** Returns the file with this node's key and certificate, which is its key store. */
  public Path nodeCertificate() {
    return directory.resolve("node.pem");
  }

  private Path adminPassword() {
    return directory.resolve("admin.password");
  }

  private Path initialPassword() {
    return directory.resolve("admin.password.initial");
  }

  /**
   * Creates the CA of a new cluster and an admin password, and returns the password.
   *
   * @throws GeneralSecurityException if the clock was never set, since certificates depend on the
   *     time
   */
  public String createCa(Instant now) throws IOException, GeneralSecurityException {
    if (now.isBefore(EARLIEST)) {
      throw new GeneralSecurityException(
          ("the system clock shows %s; set the clock first, because certificate validity"
                  + " depends on it")
              .formatted(now));
    }
    String password = RandomPassword.create();
    storeAdminPassword(password);
    store(TrustedCas.only(ClusterCa.create(now)));
    return password;
  }

  /**
   * Stores the CAs, replacing any existing ones. Afterward the directory {@link #exists}, even
   * after a power loss.
   *
   * <p>The two files are written one after the other. The intermediate state is readable and trusts
   * the same CAs as before: the first key determines the current CA, and a CA counts only if its
   * certificate is present.
   */
  public void store(TrustedCas readCas) throws IOException, GeneralSecurityException {
    PrivateFiles.createDirectory(directory);
    boolean keyFirst = exists() && readCas.other().isPresent();
    if (keyFirst) {
      PrivateFiles.write(caKey(), readCas.keyPem());
    }
    PrivateFiles.write(caCertificate(), readCas.certificatePem());
    if (!keyFirst) {
      PrivateFiles.write(caKey(), readCas.keyPem());
    }
  }

  /**
   * Reads the CAs.
   *
   * @throws GeneralSecurityException if a file is damaged
   */
  public TrustedCas readCas() throws IOException, GeneralSecurityException {
    return TrustedCas.read(Files.readString(caKey()) + Files.readString(caCertificate()));
  }

  // ---- node certificate

  /**
   * Issues a certificate for this node, unless the existing one covers all these hosts and does not
   * expire soon. Returns whether a certificate was issued.
   *
   * @param hosts the host names and addresses of the node
   */
  public boolean renew(Collection<String> hosts, Instant now)
      throws IOException, GeneralSecurityException {
    ClusterCa ca = readCas().current();
    Optional<X509Certificate> present = existingCertificate();
    if (present.isPresent() && isUsable(present.get(), ca, hosts, now)) {
      return false;
    }
    PrivateFiles.write(nodeCertificate(), ca.issue(hosts, now));
    return true;
  }

  private Optional<X509Certificate> existingCertificate() throws IOException {
    try {
      Optional<byte[]> content = Pem.read(Files.readString(nodeCertificate()), Pem.CERTIFICATE);
      return content.isPresent() ? Optional.of(Certificates.read(content.get())) : Optional.empty();
    } catch (NoSuchFileException | GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty(); // it is replaced by a new certificate
    }
  }

  private static boolean isUsable(
      X509Certificate certificate, ClusterCa ca, Collection<String> hosts, Instant now)
      throws GeneralSecurityException {
    return ca.hasSigned(certificate)
        && !now.isBefore(certificate.getNotBefore().toInstant())
        && now.plus(RENEWAL_WINDOW).isBefore(certificate.getNotAfter().toInstant())
        && hostsOf(certificate)
            .containsAll(hosts.stream().map(SecurityDirectory::canonicalHost).toList());
  }

  private static Set<String> hostsOf(X509Certificate certificate) throws GeneralSecurityException {
    var hosts = new HashSet<String>();
    for (List<?> name : certificate.getSubjectAlternativeNames()) {
      hosts.add(canonicalHost(name.get(1).toString()));
    }
    return hosts;
  }

  /** Returns the canonical form of a host, since an IPv6 address has several spellings. */
  private static String canonicalHost(String host) {
    try {
      return InetAddress.ofLiteral(host).getHostAddress();
    } catch (IllegalArgumentException e) {
      return host.toLowerCase(Locale.ROOT);
    }
  }

  // ---- admin password

  /**
   * Stores a new password for the {@code admin} user. The node applies it to the cluster as soon as
   * it can, so anyone with write access to this directory can reset a forgotten password.
   */
  public void storeAdminPassword(String password) throws IOException {
    PrivateFiles.createDirectory(directory);
    PrivateFiles.write(adminPassword(), password);
  }

  /** Returns the stored password if it has not been applied to the cluster yet. */
  public Optional<String> pendingAdminPassword() throws IOException {
    return read(adminPassword());
  }

  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(Files.readString(file).strip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /**
   * Marks a stored password as applying only if the admin user has none. Must be called for an
   * unused data directory, where the password was provisioned for a new cluster although the node
   * may join an existing one.
   */
  public void markAdminPasswordInitial() throws IOException {
    if (Files.exists(adminPassword())) {
      Files.move(adminPassword(), initialPassword(), StandardCopyOption.ATOMIC_MOVE);
      PrivateFiles.flushParent(initialPassword());
    }
  }

  /**
   * Returns the password for a new cluster, until {@link #deleteInitialAdminPassword} is called.
   */
  public Optional<String> initialAdminPassword() throws IOException {
    return read(initialPassword());
  }

  public void deleteInitialAdminPassword() throws IOException {
    Files.deleteIfExists(initialPassword());
    PrivateFiles.flushParent(initialPassword());
  }

  /**
   * Deletes the stored password once the cluster has it. A different password that was stored in
   * the meantime is kept.
   */
  public void deleteAdminPassword(String password) throws IOException {
    if (pendingAdminPassword().filter(password::equals).isPresent()) {
      Files.deleteIfExists(adminPassword());
      PrivateFiles.flushParent(adminPassword()); // otherwise a power loss could undo a later change
    }
  }
}
