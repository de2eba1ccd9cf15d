package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.base.PartitionId;
import io.dure.cli.terminal.ProgressLines;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.PointTopic;
import io.dure.text.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure backup verify}: has a broker read all objects of a restore point. */
@Command(
    name = "verify",
    description = "Read a whole restore point. Fails if it is damaged or incomplete.")
final class BackupVerifyCommand extends BackupClient {
  private static final int CONCURRENT_PARTITIONS = 8;

  @Mixin PointOptions source = new PointOptions();

  private final Set<String> damage = new ConcurrentSkipListSet<>();
  private final AtomicLong bytes = new AtomicLong();

  @Override
  public Integer call() throws Exception {
    PointRef ref = source.point(this, source.backup(this, true));
    var point = send(new BackupAdminRequest.DescribeRestorePoint(ref));
    List<Future<?>> reads = new ArrayList<>();
    var threads = Executors.newFixedThreadPool(CONCURRENT_PARTITIONS);
    try (var progress = new ProgressLines(messages(), "the point is not verified")) {
      int count = point.topics().stream().mapToInt(it -> it.partitions().size()).sum();
      for (var topic : point.topics()) {
        for (int i = 0; i < topic.partitions().size(); i++) {
          var id = new PartitionId(topic.id(), i);
          String label = "reading partition %d of %d".formatted(reads.size() + 1, count);
          reads.add(threads.submit(() -> read(ref, id, topic, label, progress)));
        }
      }
      for (Future<?> each : reads) {
        each.get();
      }
    } finally {
      threads.shutdownNow();
      damage.forEach(it -> show("damage", it));
    }
    point.notices().forEach(it -> show("notice", it));
    List<String> omitted = point.unavailable();
    String result = !damage.isEmpty() ? "damaged" : omitted.isEmpty() ? "intact" : "incomplete";
    cluster
        .format()
        .print(
            object(
                "ok",
                damage.isEmpty() && omitted.isEmpty(),
                "point",
                ref,
                "bytes",
                bytes.get(),
                "damage",
                damage,
                "unavailable",
                omitted),
            "point " + ref.name() + " is " + result + "; read " + Bytes.text(bytes.get()));
    if (!damage.isEmpty()) {
      throw failure(
          """
          the point lacks the offsets that are listed above. Put the objects back, and verify it again, or restore the rest with --accept-gaps.
          If the backup is this cluster's, it now uploads the local records of these partitions for a new point.
          Tiered records cannot be uploaded again; to give up the damaged offsets, run: %s backup accept-damage\
          """
              .formatted(DURE));
    }
    if (!omitted.isEmpty()) {
      throw incomplete(omitted.size());
    }
    return 0;
  }

  /** Returns the offset that was reached. */
  private long read(
      PointRef ref, PartitionId id, PointTopic topic, String label, ProgressLines progress)
      throws Exception {
    for (Span span : topic.spans().getOrDefault(id.index(), List.of())) {
      var offsets = new PartitionBackup(span.from(), span.end(), Optional.of(span.last()));
      read(ref, offsets, Optional.of(span), id, topic, label, progress);
    }
    return read(
        ref, topic.partitions().get(id.index()), Optional.empty(), id, topic, label, progress);
  }

  private long read(
      PointRef ref,
      PartitionBackup partition,
      Optional<Span> span,
      PartitionId id,
      PointTopic topic,
      String label,
      ProgressLines progress)
      throws Exception {
    long offset = partition.start();
    while (offset < partition.end()) {
      var rest = new PartitionBackup(offset, partition.end(), partition.last());
      var request = new BackupAdminRequest.VerifyRestorePoint(ref.url(), id, rest, span);
      var response = await(progress, () -> Optional.of(send(request)));
      progress.print(List.of(label + "; " + Bytes.text(bytes.addAndGet(response.bytes()))));
      response.damage().ifPresent(it -> damage.add(topic.name() + "-" + id.index() + ": " + it));
      offset = response.nextOffset();
    }
    return offset;
  }
}
