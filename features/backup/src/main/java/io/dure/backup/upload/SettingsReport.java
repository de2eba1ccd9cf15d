package io.dure.backup.upload;

import io.dure.backup.format.Secrets;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.Workers;
import io.dure.broker.request.BrokerConfig;
import io.dure.config.BackupKeys;
import io.dure.rpc.BackupRequest.DescribeSettings;
import io.dure.runtime.loop.Async;
import io.dure.runtime.peer.RequestHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reports this node's startup settings to the controller. Confined to the home event loop. */
public final class SettingsReport {
  private final BackupServices services;
  private final Set<String> startupKeys = new TreeSet<>();

  /** Computed once, because that is slow. */
  private Optional<Long> secretDigest = Optional.empty();

  /** The requests that wait for the digest. On a busy machine, it outlasts their timeout. */
  private final List<Consumer<Optional<DescribeSettings.Response>>> waiting = new ArrayList<>();

  public SettingsReport(BackupServices services, List<BrokerConfig> configs) {
    this.services = services;
    startupKeys.addAll(services.broker().staticDefaults().keySet());
    configs.stream().filter(it -> !it.isDefault()).forEach(it -> startupKeys.add(it.name()));
  }

  public void registerWith(RequestHandlers peers) {
    peers.register(
        DescribeSettings.class, (_, respond) -> services.home().execute(() -> onRequest(respond)));
  }

  private void onRequest(Consumer<Optional<DescribeSettings.Response>> respond) {
    waiting.add(respond);
    if (waiting.size() == 1) {
      describe().run(it -> respondToAll(Optional.of(it)), _ -> respondToAll(Optional.empty()));
    }
  }

  private void respondToAll(Optional<DescribeSettings.Response> response) {
    var all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(it -> it.accept(response));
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
        new DescribeSettings.Response(
            settings.intervalMs(), settings.retentionMs(), secretDigest, startupKeys));
  }
}
