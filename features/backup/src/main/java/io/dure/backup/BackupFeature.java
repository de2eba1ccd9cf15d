package io.dure.backup;

import io.dure.backup.admin.BackupAdminRequests;
import io.dure.backup.admin.Backups;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.StoreTasks;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.ScratchFiles;
import io.dure.backup.read.UnlinkedFiles;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.StoreThreads;
import io.dure.backup.store.Stores;
import io.dure.backup.store.Workers;
import io.dure.backup.upload.SettingsReport;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.operation.Operations;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.storage.PinnedDirectory;

/** Assembles backups and restores on one broker. */
public final class BackupFeature implements BrokerFeature {
  private final Backups backups;
  private final BackupAdminRequests admin;
  private final SettingsReport report;

  public BackupFeature(
      BrokerServices broker, ApiHandlers handlers, BackupSettings settings, PinnedDirectory data) {
    this(
        broker,
        handlers,
        settings,
        new Stores(settings),
        new StoreThreads(),
        new UnlinkedFiles(data, broker.volume()::usableBytes));
  }

  public BackupFeature(
      BrokerServices broker,
      ApiHandlers handlers,
      BackupSettings settings,
      Bucket.Factory buckets,
      Workers workers,
      ScratchFiles scratch) {
    var services =
        new BackupServices(
            broker.cluster(),
            broker.partitions(),
            settings,
            broker.settings(),
            buckets,
            new StoreTasks(workers, broker.clock(), broker.home()),
            broker.memory(),
            broker.clock(),
            broker.rng(),
            broker.home());
    Downloads downloads = Downloads.of(services, scratch);
    backups = new Backups(services, downloads, handlers.groups(), handlers.transactions());
    admin = new BackupAdminRequests(services, downloads);
    report = new SettingsReport(services, broker.configs());
  }

  @Override
  public void register(Operations table, RequestHandlers peers) {
    admin.addTo(table);
    admin.registerWith(peers);
    backups.tierReports().register(table, peers);
    backups.registerWith(peers);
    report.registerWith(peers);
  }

  @Override
  public void start() {
    backups.start();
  }

  @Override
  public void onImage() {
    backups.onImage();
  }
}
