package io.dure.broker.request;

import io.dure.base.DiskException;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the changes that a broker makes on its own, with their cause in place of a client.
 * Thread-safe.
 *
 * @param blocking runs the writes to the audit log
 */
public record BrokerAudit(Audit audit, Executor blocking) {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerAudit.class);

  /**
   * Writes entries without blocking. The changes have taken effect, so a failure is only logged.
   */
  public void write(String cause, List<String> changes) {
    blocking.execute(() -> {
      try {
        audit.writeAll("broker (" + cause + ")", changes);
      } catch (DiskException e) {
        LOG.error("failed to write to the audit log: {}", e.getMessage());
      }
    });
  }
}
