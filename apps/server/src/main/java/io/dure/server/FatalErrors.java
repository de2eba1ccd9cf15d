package io.dure.server;

import io.dure.base.DiskException;
import io.dure.config.ConfigException;
import io.dure.config.Feature;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureMismatch;
import io.dure.runtime.loop.FatalHandler;
import io.dure.server.bootstrap.NodeIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Halts the process with status 1 on the first unrecoverable error. Thread-safe. */
final class FatalErrors implements FatalHandler {
  private static final Logger log = LoggerFactory.getLogger(FatalErrors.class);

  private volatile boolean ignored;

  @Override
  public void stop(String reason, Throwable cause) {
    if (ignored) {
      return;
    }
    if (cause instanceof ConfigException) {
      LogSetup.haltWith(reason);
    } else if (cause instanceof DiskException) {
      log.error(
          "fatal error, stopping the broker: {}",
          reason); // a stack trace does not help with a disk failure
      log.debug("stack trace of the disk error", cause);
    } else {
      log.error("fatal error, stopping the broker: {}", reason, cause);
    }
    LogSetup.halt(1);
  }

  /**
   * Ignores all further errors. During shutdown, tasks that still use a closed component may fail.
   */
  void ignore() {
    ignored = true;
  }

  /**
   * Exits if the cluster uses a feature level that this broker does not support. Runs on the
   * metadata loop, before this broker acts on the image. Other brokers also reject this broker's
   * connections, but that does not stop a voter that they still need, or a broker that has no
   * peers.
   */
  static void exitOnUnsupportedFeatureLevel(ClusterImage image, NodeIdentity identity) {
    FeatureMismatch.between(image.features(), Feature.supported())
        .ifPresent(
            mismatch -> LogSetup.haltWith(mismatch.message(identity.node(), identity.address())));
  }
}
