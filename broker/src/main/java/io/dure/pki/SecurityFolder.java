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
 * The folder {@code security} in a node's data folder: the cluster's authority, and this node's
 * certificate. A node that has it is secure, however it is started. Only the owner may read it.
 *
 * <p>Not thread-safe.
 */
public final class SecurityFolder {
  public static final String NAME = "security";

  /** A certificate is renewed when less of its life remains: months in which that may fail. */
  private static final Duration RENEWED_BEFORE = ClusterAuthority.NODE_LIFE.dividedBy(3);

  /** A clock that shows an earlier time was never set. */
  private static final Instant EARLIEST = Instant.parse("2026-01-01T00:00:00Z");

  private final Path folder;

  private SecurityFolder(Path folder) {
    this.folder = folder;
  }

  /**
   * @param data the node's data folder, which must exist before anything is stored
   */
  public static SecurityFolder in(Path data) {
    return new SecurityFolder(data.resolve(NAME));
  }

  /** Whether there is an authority. */
  public boolean exists() {
    return Files.exists(authorityKey());
  }

  private Path authorityKey() {
    return folder.resolve("ca.key");
  }

  /** The authorities' certificates: the trust store of nodes and clients. */
  public Path authorityCertificate() {
    return folder.resolve("ca.pem");
  }

  /** This node's key and certificate: its key store. */
  public Path nodeCertificate() {
    return folder.resolve("node.pem");
  }

  private Path adminPassword() {
    return folder.resolve("admin.password");
  }

  private Path initialPassword() {
    return folder.resolve("admin.password.initial");
  }

  /**
   * Makes the authority of a new cluster, and a password for its admin, which it returns.
   *
   * @throws GeneralSecurityException if the clock was never set: certificates depend on the time
   */
  public String found(Instant now) throws IOException, GeneralSecurityException {
    if (now.isBefore(EARLIEST)) {
      throw new GeneralSecurityException(
          "the clock of this machine shows %s; set it first, as certificates depend on it"
              .formatted(now));
    }
    String password = RandomPassword.create();
    storeAdminPassword(password);
    store(Authorities.only(ClusterAuthority.create(now)));
    return password;
  }

  /**
   * Stores the authorities, or replaces them. The folder {@link #exists} from then on, also after a
   * power cut.
   *
   * <p>Of two files one is written first. What is there in between can be read, and trusts whom it
   * trusted before: the first key decides which authority is the current one, and an authority
   * counts only with its certificate.
   */
  public void store(Authorities authorities) throws IOException, GeneralSecurityException {
    PrivateFiles.makeFolder(folder);
    boolean keyFirst = exists() && authorities.other().isPresent();
    if (keyFirst) {
      PrivateFiles.write(authorityKey(), authorities.keyPem());
    }
    PrivateFiles.write(authorityCertificate(), authorities.certificatePem());
    if (!keyFirst) {
      PrivateFiles.write(authorityKey(), authorities.keyPem());
    }
  }

  /**
   * Reads the authorities.
   *
   * @throws GeneralSecurityException if a file is damaged
   */
  public Authorities authorities() throws IOException, GeneralSecurityException {
    return Authorities.read(
        Files.readString(authorityKey()) + Files.readString(authorityCertificate()));
  }

  // ---- the node's certificate

  /**
   * Issues a certificate for this node, unless there is one for all these hosts that lasts. Returns
   * whether there is a new one.
   *
   * @param hosts the names and addresses by which the node is reached
   */
  public boolean renew(Collection<String> hosts, Instant now)
      throws IOException, GeneralSecurityException {
    ClusterAuthority authority = authorities().current();
    Optional<X509Certificate> present = presentCertificate();
    if (present.isPresent() && serves(present.get(), authority, hosts, now)) {
      return false;
    }
    PrivateFiles.write(nodeCertificate(), authority.issue(hosts, now));
    return true;
  }

  private Optional<X509Certificate> presentCertificate() throws IOException {
    try {
      Optional<byte[]> content = Pem.read(Files.readString(nodeCertificate()), Pem.CERTIFICATE);
      return content.isPresent() ? Optional.of(Certificates.read(content.get())) : Optional.empty();
    } catch (NoSuchFileException | GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty(); // a new one replaces it
    }
  }

  private static boolean serves(
      X509Certificate certificate,
      ClusterAuthority authority,
      Collection<String> hosts,
      Instant now)
      throws GeneralSecurityException {
    return authority.hasSigned(certificate)
        && !now.isBefore(certificate.getNotBefore().toInstant())
        && now.plus(RENEWED_BEFORE).isBefore(certificate.getNotAfter().toInstant())
        && hostsOf(certificate).containsAll(hosts.stream().map(SecurityFolder::plain).toList());
  }

  private static Set<String> hostsOf(X509Certificate certificate) throws GeneralSecurityException {
    var hosts = new HashSet<String>();
    for (List<?> name : certificate.getSubjectAlternativeNames()) {
      hosts.add(plain(name.get(1).toString()));
    }
    return hosts;
  }

  /** One way of writing for each host, as an IPv6 address has several. */
  private static String plain(String host) {
    try {
      return InetAddress.ofLiteral(host).getHostAddress();
    } catch (IllegalArgumentException isName) {
      return host.toLowerCase(Locale.ROOT);
    }
  }

  // ---- the admin's password

  /**
   * Stores a password that the user {@code admin} is to get. The node hands it to the cluster when
   * it can, so whoever may write here can also replace a password that was forgotten.
   */
  public void storeAdminPassword(String password) throws IOException {
    PrivateFiles.makeFolder(folder);
    PrivateFiles.write(adminPassword(), password);
  }

  /** The stored password, if the cluster does not have it yet. */
  public Optional<String> adminPasswordToSet() throws IOException {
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
   * Turns a stored password into one that applies only if the admin has none. To be called on an
   * unused data directory: there the password was provisioned for a new cluster, but the node may
   * join an existing one.
   */
  public void markAdminPasswordInitial() throws IOException {
    if (Files.exists(adminPassword())) {
      Files.move(adminPassword(), initialPassword(), StandardCopyOption.ATOMIC_MOVE);
      PrivateFiles.flushParent(initialPassword());
    }
  }

  /** The password for a new cluster, until {@link #forgetInitialAdminPassword}. */
  public Optional<String> initialAdminPassword() throws IOException {
    return read(initialPassword());
  }

  public void forgetInitialAdminPassword() throws IOException {
    Files.deleteIfExists(initialPassword());
    PrivateFiles.flushParent(initialPassword());
  }

  /** The cluster has this password now. One that was stored meanwhile stays. */
  public void forgetAdminPassword(String password) throws IOException {
    if (adminPasswordToSet().filter(password::equals).isPresent()) {
      Files.deleteIfExists(adminPassword());
      PrivateFiles.flushParent(adminPassword()); // or a power loss could undo a later change
    }
  }
}
