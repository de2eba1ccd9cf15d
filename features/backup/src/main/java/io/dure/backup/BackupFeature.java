package io.dure.backup;

import io.dure.backup.admin.BackupAdminRequests;
import io.dure.backup.admin.Backups;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.StoreThreads;
import io.dure.backup.store.Stores;
import io.dure.backup.store.Workers;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.operation.Operations;
import io.dure.runtime.peer.RequestHandlers;

/** Assembles backups and restores on one broker. */
public final class BackupFeature implements BrokerFeature {
  private final Backups backups;
  private final BackupAdminRequests admin;

  public BackupFeature(BrokerServices broker, ApiHandlers handlers, BackupSettings settings) {
    this(broker, handlers, settings, new Stores(settings), new StoreThreads());
  }

  public BackupFeature(
      BrokerServices broker,
      ApiHandlers handlers,
      BackupSettings settings,
      Bucket.Factory buckets,
      Workers workers) {
    var services =
        new BackupServices(
            broker.cluster(),
            broker.partitions(),
            settings,
            broker.settings(),
            buckets,
            workers,
            broker.memory(),
            broker.clock(),
            broker.rng(),
            broker.home());
    backups = new Backups(services, handlers.groups(), handlers.transactions());
    admin = new BackupAdminRequests(services);
  }

  @Override
  public void register(Operations table, RequestHandlers peers) {
    admin.addTo(table);
    admin.registerWith(peers);
    backups.tierReports().register(table, peers);
    backups.registerWith(peers);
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
