package io.dure.server.secure;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.pki.AdminFiles;
import io.dure.pki.Authorities;
import io.dure.pki.JoinToken;
import io.dure.pki.PendingToken;
import io.dure.pki.PrivateFiles;
import io.dure.pki.SecurityFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security of a node that was started with {@code --secure} or a join token: the certificate
 * authorities of its cluster and what follows from them. Safe for all threads.
 */
public final class NodeSecurity {
  private static final Logger log = LoggerFactory.getLogger(NodeSecurity.class);

  private final Path data;
  private final Clock clock;

  /** What it has of certificates is written while this object is locked. */
  private final SecurityFolder folder;

  /** Those in force: this node trusts them, and shows a certificate of the current one. */
  private volatile Authorities authorities;

  /** The admin's password, if this run of the node has made the cluster. */
  private final Optional<String> firstPassword;

  private NodeSecurity(
      Path data, Authorities authorities, Clock clock, Optional<String> firstPassword) {
    this.data = data;
    this.folder = SecurityFolder.in(data);
    this.authorities = authorities;
    this.clock = clock;
    this.firstPassword = firstPassword;
  }

  /**
   * Reads the authorities from the data folder. If there are none, a node with a token gets them
   * from a member, which may take as long as none answers, and a node without one makes one.
   *
   * @param data the data folder, which this process has locked
   * @param members where members may answer
   * @param isUnused whether no node has run in the data directory yet
   */
  public static NodeSecurity open(
      Path data, Optional<JoinToken> token, List<Endpoint> members, boolean isUnused, Clock clock)
      throws ConfigException, InterruptedException {
    SecurityFolder folder = SecurityFolder.in(data);
    try {
      Optional<String> password = Optional.empty();
      if (!folder.exists()) {
        if (token.isPresent()) {
          folder.store(new JoinClient(token.get(), members).fetch());
        } else {
          password = Optional.of(found(folder, clock));
        }
      }
      if (isUnused) {
        folder.markAdminPasswordInitial();
      }
      if (PrivateFiles.isOpenToOthers(data)) {
        log.warn(
            "every user of this machine can read the records and password hashes in {}; restrict"
                + " it: chmod 700 {}",
            data,
            data);
      }
      return new NodeSecurity(data, folder.authorities(), clock, password);
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException(
          "cannot use the certificate authority in %s: %s; every node of the cluster has the same ca.key and ca.pem, so bring them back from another one, or delete that folder and join with a token"
              .formatted(data.resolve(SecurityFolder.NAME), e));
    }
  }

  /** Returns the admin's password. */
  private static String found(SecurityFolder folder, Clock clock) throws ConfigException {
    try {
      return folder.found(Instant.ofEpochMilli(clock.wallMs()));
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException("cannot make a certificate authority: " + e.getMessage());
    }
  }

  /**
   * Renews this node's certificate if it ends soon or lacks one of these hosts. The port takes up
   * the new file by itself.
   */
  public synchronized void renew(Collection<String> hosts) throws ConfigException {
    try {
      if (folder.renew(hosts, now())) {
        log.info("this node has a new certificate, for {}", hosts);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException(
          "cannot renew this node's certificate in %s: %s"
              .formatted(data.resolve(SecurityFolder.NAME), e));
    }
  }

  // ---- other authorities

  /** Has the certificates in the data folder used for new connections. */
  public interface CertificateUse {
    void takeUp() throws GeneralSecurityException;
  }

  Authorities authorities() {
    return authorities;
  }

  /**
   * Trusts these authorities from now on, and those among the earlier ones no more that are not
   * among them. On return they are in force. Returns why they are not; empty if they are.
   *
   * @param hosts the names and addresses by which this node is reached
   */
  synchronized Optional<String> take(
      Authorities next, Collection<String> hosts, CertificateUse certificates) {
    if (!authorities.connectsWith(next)) {
      return Optional.of(
          "it trusts %s, and does not change to %s at once"
              .formatted(authorities.trusted(), next.trusted()));
    }
    try {
      folder.store(next);
      folder.renew(hosts, now());
      certificates.takeUp();
    } catch (IOException | GeneralSecurityException e) {
      log.error("cannot change the certificate authorities", e);
      return Optional.of("it cannot change its certificate authorities: " + e);
    }
    if (!authorities.equals(next)) {
      log.info(
          "this node trusts the certificate authorities {}, and has its certificate from {}",
          next.trusted(),
          next.current());
    }
    authorities = next;
    trustInClientFiles();
    return Optional.empty();
  }

  /** The node goes on without it: an operator can do the same with {@code dure ca trust}. */
  private void trustInClientFiles() {
    try {
      AdminFiles.trust(data, authorities.certificatePem());
    } catch (IOException | GeneralSecurityException e) {
      log.warn(
          "the client files in {} do not have the present certificates: {}",
          data.resolve(AdminFiles.FOLDER),
          e.toString());
    }
  }

  // ---- tokens

  Path data() {
    return data;
  }

  Instant now() {
    return Instant.ofEpochMilli(clock.wallMs());
  }

  /** Makes a token that lets further nodes in. */
  JoinToken joinToken(Duration life, OptionalInt maxUses) {
    try {
      return JoinToken.create(authorities.current(), now(), life, maxUses);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot make a join token", e);
    }
  }

  private String firstToken() throws ConfigException {
    JoinToken token = joinToken(JoinToken.LIFE, OptionalInt.empty());
    try {
      PendingToken.of(data, token).store();
    } catch (IOException e) {
      throw new ConfigException("cannot write to %s: %s".formatted(data, e));
    }
    return token.text();
  }

  // ---- the admin

  /**
   * Gives the cluster the admin's password that waits in the data folder, if there is one, and
   * writes the admin's client files with it. Returns why that failed; empty if nothing waits any
   * more. Blocks.
   */
  Optional<String> setAdminPassword(AdminAccount admin) throws ConfigException {
    try {
      Optional<String> initialRefusal = setInitialPassword(admin);
      if (initialRefusal.isPresent()) {
        return initialRefusal;
      }
      Optional<String> password = folder.adminPasswordToSet();
      if (password.isEmpty()) {
        return Optional.empty();
      }
      Optional<String> refusal = admin.setPassword(password.get());
      if (refusal.isEmpty()) {
        writeClientFiles(admin, password.get());
        folder.forgetAdminPassword(password.get());
        log.info("the user {} has a new password", AdminFiles.ADMIN);
      }
      return refusal;
    } catch (IOException | GeneralSecurityException e) {
      throw new ConfigException("cannot write the admin's client files: " + e);
    }
  }

  private Optional<String> setInitialPassword(AdminAccount admin)
      throws IOException, GeneralSecurityException {
    Optional<String> password = folder.initialAdminPassword();
    if (password.isEmpty()) {
      return Optional.empty();
    }
    if (admin.acceptsInitial(password.get())) {
      Optional<String> refusal = admin.setPassword(password.get());
      if (refusal.isPresent()) {
        return refusal;
      }
      writeClientFiles(admin, password.get());
    } else {
      log.info(
          "the initial password of the user admin is discarded, because the cluster already has"
              + " another one; for new client files, run {} user password admin --data {}",
          DURE,
          data);
    }
    folder.forgetInitialAdminPassword();
    return Optional.empty();
  }

  private synchronized void writeClientFiles(AdminAccount admin, String password)
      throws IOException, GeneralSecurityException {
    new AdminFiles(admin.bootstrap(), password, authorities.certificatePem()).write(data);
  }

  /**
   * What the one who has made this cluster has to know. Empty if it was there before.
   *
   * @param isTerminal whether a person reads it: secrets go nowhere else, as a file would keep them
   */
  public List<String> introduction(boolean isTerminal) throws ConfigException {
    if (firstPassword.isEmpty()) {
      return List.of();
    }
    Path files = data.resolve(AdminFiles.FOLDER);
    var lines = new ArrayList<String>();
    if (isTerminal) {
      lines.add("  admin password  " + firstPassword.get() + "  (shown once)");
      lines.add("  join token      " + firstToken() + "  (good for 30 minutes)");
    } else {
      lines.add("  join token      " + DURE + " token --data " + data);
    }
    lines.add("  client files    " + files + ": admin.properties, admin.env, ca.pem");
    return lines;
  }
}
