package io.dure.server.secure;

import io.dure.config.ConfigException;
import java.io.IOException;
import java.util.Collection;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the security of a node while it serves: gives the cluster the admin's password that
 * waits in the data directory, reports join tokens that were created there, and renews the node's
 * certificate. Runs on a thread of its own, as these may block.
 */
public final class SecurityUpkeep {
  private static final Logger log = LoggerFactory.getLogger(SecurityUpkeep.class);
  private static final long LOOK_EVERY_MS = 500;
  private static final long RENEW_EVERY_MS = 3_600_000;

  /** For so long a new cluster does not say that it serves, unless its admin can log in. */
  private static final long FIRST_PASSWORD_MS = 10_000;

  private static final long RETRY_MS = 200;

  private final NodeSecurity security;
  private final Supplier<? extends Collection<String>> hosts;
  private final AdminAccount admin;
  private final NodeJoinTokens tokens;
  private String lastFailure = "";
  private String lastTokenFailure = "";

  private SecurityUpkeep(
      NodeSecurity security,
      Supplier<? extends Collection<String>> hosts,
      AdminAccount admin,
      NodeJoinTokens tokens) {
    this.security = security;
    this.hosts = hosts;
    this.admin = admin;
    this.tokens = tokens;
  }

  /**
   * @param hosts the names and addresses by which the node is reached
   * @param whenAdminCanLogIn called once, on any thread
   */
  public static void start(
      NodeSecurity security,
      Supplier<? extends Collection<String>> hosts,
      AdminAccount admin,
      NodeJoinTokens tokens,
      Runnable whenAdminCanLogIn) {
    var upkeep = new SecurityUpkeep(security, hosts, admin, tokens);
    Thread.ofVirtual().name("security").start(() -> upkeep.run(whenAdminCanLogIn));
  }

  private void run(Runnable whenAdminCanLogIn) {
    try {
      for (long waitedMs = 0; waitedMs < FIRST_PASSWORD_MS; waitedMs += RETRY_MS) {
        if (passwordIsSet()) {
          break;
        }
        Thread.sleep(RETRY_MS);
      }
      whenAdminCanLogIn.run();
      for (long sinceMs = 0; ; sinceMs += LOOK_EVERY_MS) {
        Thread.sleep(LOOK_EVERY_MS);
        passwordIsSet();
        recordTokens();
        if (sinceMs >= RENEW_EVERY_MS) {
          sinceMs = 0;
          renewCertificate();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether the cluster has the admin's password. */
  private boolean passwordIsSet() {
    String failure = "";
    try {
      failure = security.setAdminPassword(admin).orElse("");
    } catch (ConfigException | RuntimeException e) {
      failure = String.valueOf(e.getMessage());
    }
    if (!failure.isEmpty() && !failure.equals(lastFailure)) {
      log.warn("the cluster does not take the admin's password yet: {}", failure);
    }
    lastFailure = failure;
    return failure.isEmpty();
  }

  private void recordTokens() {
    String failure = "";
    try {
      tokens.recordPending();
    } catch (IOException | RuntimeException e) {
      failure = e.toString();
    }
    if (!failure.isEmpty() && !failure.equals(lastTokenFailure)) {
      log.warn("cannot report the join tokens in the data directory: {}", failure);
    }
    lastTokenFailure = failure;
  }

  private void renewCertificate() {
    try {
      security.renew(hosts.get());
    } catch (ConfigException e) {
      log.error("{}; trying again in an hour", e.getMessage());
    }
  }
}
