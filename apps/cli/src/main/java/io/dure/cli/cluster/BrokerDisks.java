package io.dure.cli.cluster;

import io.dure.base.DiskReserve;
import io.dure.cli.terminal.Plural;
import io.dure.doctor.Observations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The disk state of the brokers. Brokers that do not respond in time are omitted.
 *
 * @param volumes the volumes that contain the data directories
 * @param failed the directories of replicas that are offline because of a disk failure
 */
record BrokerDisks(Map<Integer, Observations.Disk> volumes, Map<Integer, List<String>> failed) {

  /** Queries each broker's disk reserve and then reads the disk state. */
  static BrokerDisks read(Admin admin, Collection<Integer> brokers, long timeoutMs)
      throws InterruptedException {
    Map<Integer, KafkaFuture<Config>> futures = new HashMap<>();
    for (int id : brokers) {
      var broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id));
      futures.put(id, admin.describeConfigs(List.of(broker)).values().get(broker));
    }
    Map<Integer, Long> reserves = new HashMap<>();
    for (Map.Entry<Integer, KafkaFuture<Config>> each : futures.entrySet()) {
      await(each.getValue(), timeoutMs)
          .flatMap(BrokerDisks::reserve)
          .ifPresent(bytes -> reserves.put(each.getKey(), bytes));
    }
    var disks = new BrokerDisks(new HashMap<>(), new HashMap<>());
    for (Map.Entry<Integer, KafkaFuture<Map<String, LogDirDescription>>> each :
        admin.describeLogDirs(brokers).descriptions().entrySet()) {
      Optional<Long> reserve = Optional.ofNullable(reserves.get(each.getKey()));
      await(each.getValue(), timeoutMs)
          .ifPresent(directories ->
              directories.forEach(
                  (directory, of) -> disks.add(each.getKey(), directory, of, reserve)));
    }
    return disks;
  }

  private static Optional<Long> reserve(Config broker) {
    return Optional.ofNullable(broker.get("disk.reserve.bytes"))
        .map(ConfigEntry::value)
        .map(Long::valueOf);
  }

  private static <T> Optional<T> await(KafkaFuture<T> response, long timeoutMs)
      throws InterruptedException {
    try {
      return Optional.of(response.get(timeoutMs, TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty(); // reported as unknown
    }
  }

  private void add(int broker, String directory, LogDirDescription of, Optional<Long> reserve) {
    if (of.error() != null) {
      failed.computeIfAbsent(broker, _ -> new ArrayList<>()).add(directory);
    }
    OptionalLong total = of.totalBytes();
    OptionalLong usable = of.usableBytes();
    if (total.isPresent() && usable.isPresent()) {
      boolean low =
          reserve
              .filter(wanted ->
                  usable.getAsLong()
                      < DiskReserve.resumeThreshold(DiskReserve.of(wanted, total.getAsLong())))
              .isPresent();
      volumes.put(
          broker, new Observations.Disk(directory, total.getAsLong(), usable.getAsLong(), low));
    }
  }

  /** Returns a short description of a broker's disk problem, if any. */
  Optional<String> problem(int broker) {
    List<String> replicas = failed.getOrDefault(broker, List.of());
    if (!replicas.isEmpty()) {
      return Optional.of(
          "disk failure or lost data (" + Plural.count(replicas.size(), "replica") + " offline)");
    }
    return Optional.ofNullable(volumes.get(broker))
        .filter(Observations.Disk::low)
        .map(_ -> "disk nearly full");
  }
}
