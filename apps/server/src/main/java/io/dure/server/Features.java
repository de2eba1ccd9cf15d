package io.dure.server;

import io.dure.backup.BackupFeature;
import io.dure.backup.store.BackupSettings;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.memory.Budget;
import io.dure.mirror.MirrorFeature;
import io.dure.mirror.link.SourceLinks;
import io.dure.server.config.Config;
import io.dure.share.ShareFeature;
import java.util.List;
import java.util.function.Consumer;

/** The features that are built on a broker's handlers. */
public record Features(ShareFeature share, MirrorFeature mirror, BackupFeature backup) {
  static Features of(BrokerServices broker, ApiHandlers handlers, Config config) {
    var links =
        new SourceLinks(
            broker.memory().of(Budget.MIRROR_BUFFERS),
            SourceLinks.maxResponseBytes(Runtime.getRuntime().maxMemory()));
    return new Features(
        new ShareFeature(broker, handlers),
        new MirrorFeature(broker, handlers, links),
        new BackupFeature(broker, handlers, new BackupSettings(config::getOrDefault)));
  }

  public void forEach(Consumer<BrokerFeature> action) {
    List.of(share, mirror, backup).forEach(action);
  }
}
