package io.dure.sim.backup;

import static io.dure.sim.Violation.require;

import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A tiered partition loses its only replica, or all that it has by then. It must keep its remote
 * records, and continue after them.
 */
final class LostDisk {
  private final Deployment site;
  private final TieredPartition partition;
  private Optional<Long> keptEnd = Optional.empty();

  LostDisk(Deployment site, TieredPartition partition) {
    this.site = site;
    this.partition = partition;
  }

  /** Runs after the faults, while no client writes. */
  void run() {
    if (!range().hasRecords()) {
      return;
    }
    PartitionImage before = current();
    site.onImage(() -> {
      if (keptEnd.isEmpty()
          && current().epoch() > before.epoch()
          && current().leader().isPresent()) {
        keptEnd = Optional.of(range().end());
        site.loseRecords(partition.id, before.epoch(), range().end());
      }
    });
    String name = site.image().topic(partition.id.topic()).orElseThrow().storageName();
    String directory = PartitionDirectories.name(name, partition.id.index());
    before.members().stream().sorted().forEach(it -> site.cluster.loseDirectory(it, directory));
    // Meanwhile, the points may omit the topic.
    site.scheduler.runForMs(site.rng.pick(List.of(0L, 10 * site.profile.intervalMs())));
    var recover =
        new Command.ElectLeaders(
            true,
            Optional.of(List.of(new Command.PartitionRef(partition.topic, partition.id.index()))));
    var isWritten = new AtomicBoolean();
    site.await(
        partition + " accepts records after the loss of its disks",
        () -> {
          site.send(recover);
          if (keptEnd.isPresent()) {
            BatchBuilder batch =
                Client.add(new BatchBuilder(), "k", Optional.of("new"), site.wallMs());
            new Client(site.brokers)
                .produce(partition.topic, partition.id, batch, Optional.empty())
                .run(_ -> isWritten.set(true), _ -> {});
          }
          site.scheduler.runForMs(60);
          return isWritten.get();
        });
    require(
        partition.log.end() > keptEnd.orElseThrow(),
        "no offset in a committed range is assigned to another record",
        () -> "%s has acknowledged a record below %d".formatted(partition, keptEnd.orElseThrow()));
    site.count("only disks lost");
  }

  private PartitionImage current() {
    return site.image().partition(partition.id).orElseThrow();
  }

  private RemoteRange range() {
    return site.image().backup().remoteOf(partition.id);
  }
}
