package io.dure.backup.upload;

import io.dure.backup.format.Secrets;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.Workers;
import io.dure.config.BackupKeys;
import io.dure.rpc.BackupRequest.DescribeSettings;
import io.dure.runtime.loop.Async;
import io.dure.runtime.peer.RequestHandlers;
import java.util.Optional;

/** Reports this node's startup settings to the controller. Confined to the home event loop. */
final class SettingsReport {
  private final BackupServices services;

  /** Computed once, because that is slow. */
  private Optional<Long> secretDigest = Optional.empty();

  SettingsReport(BackupServices services) {
    this.services = services;
  }

  void registerWith(RequestHandlers peers) {
    peers.register(
        DescribeSettings.class,
        (_, respond) ->
            services
                .home()
                .execute(() ->
                    describe()
                        .run(
                            it -> respond.accept(Optional.of(it)),
                            _ -> respond.accept(Optional.empty()))));
  }

  private Async<DescribeSettings.Response> describe() {
    if (services.image().clusterId().isEmpty()) {
      return Async.failure(BackupException.retriable("The node has not loaded the metadata yet."));
    }
    BackupSettings settings = services.settings();
    Optional<String> secret = settings.text(BackupKeys.SECRET);
    String clusterId = services.image().clusterIdText();
    Async<Async.Unit> digested =
        secret.isEmpty() || secretDigest.isPresent()
            ? Async.DONE
            : services
                .work(Workers.Lane.CONTROL, () -> Secrets.digest(secret.get(), clusterId))
                .accept(it -> secretDigest = Optional.of(it));
    return digested.map(_ ->
        new DescribeSettings.Response(settings.intervalMs(), settings.retentionMs(), secretDigest));
  }
}
