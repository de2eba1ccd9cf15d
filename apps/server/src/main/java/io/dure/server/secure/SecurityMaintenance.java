package io.dure.server.secure;

import io.dure.config.ConfigException;
import java.io.IOException;
import java.util.Collection;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs periodic security maintenance while a node is serving: sets the admin password that is
 * pending in the data directory, reports join tokens that were created there, and renews the node's
 * certificate. Runs on a separate thread because these tasks may block.
 */
public final class SecurityMaintenance {
  private static final Logger log = LoggerFactory.getLogger(SecurityMaintenance.class);
  private static final long CHECK_EVERY_MS = 500;
  private static final long RENEW_EVERY_MS = 3_600_000;

  /**
   * The maximum time that a new cluster delays its ready line until the admin user can
   * authenticate.
   */
  private static final long FIRST_PASSWORD_MS = 10_000;

  private static final long RETRY_MS = 200;

  private final NodeSecurity security;
  private final Supplier<? extends Collection<String>> hosts;
  private final AdminAccount admin;
  private final NodeJoinTokens tokens;
  private String lastFailure = "";
  private String lastTokenFailure = "";

  private SecurityMaintenance(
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
   * @param hosts the host names and addresses of the node
   * @param onAdminReady called once, on any thread
   */
  public static void start(
      NodeSecurity security,
      Supplier<? extends Collection<String>> hosts,
      AdminAccount admin,
      NodeJoinTokens tokens,
      Runnable onAdminReady) {
    var maintenance = new SecurityMaintenance(security, hosts, admin, tokens);
    Thread.ofVirtual().name("security").start(() -> maintenance.run(onAdminReady));
  }

  private void run(Runnable onAdminReady) {
    try {
      for (long waitedMs = 0; waitedMs < FIRST_PASSWORD_MS; waitedMs += RETRY_MS) {
        if (trySetPassword()) {
          break;
        }
        Thread.sleep(RETRY_MS);
      }
      onAdminReady.run();
      for (long sinceMs = 0; ; sinceMs += CHECK_EVERY_MS) {
        Thread.sleep(CHECK_EVERY_MS);
        trySetPassword();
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

  /** Sets the pending admin password, if any, and returns whether the cluster has it. */
  private boolean trySetPassword() {
    String failure = "";
    try {
      failure = security.setAdminPassword(admin).orElse("");
    } catch (ConfigException | RuntimeException e) {
      failure = String.valueOf(e.getMessage());
    }
    if (!failure.isEmpty() && !failure.equals(lastFailure)) {
      log.warn("cannot set the admin password yet: {}", failure);
    }
    lastFailure = failure;
    return failure.isEmpty();
  }

  private void recordTokens() {
    String failure = "";
    try {
      tokens.recordPending();
    } catch (IOException | RuntimeException e) {
      failure = NodeSecurity.describe(e);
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
      log.error("{}; retrying in one hour", e.getMessage());
    }
  }
}
