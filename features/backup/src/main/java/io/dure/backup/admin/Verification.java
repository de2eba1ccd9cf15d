package io.dure.backup.admin;

import io.dure.backup.core.Gap;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Series;
import io.dure.backup.store.BackupException;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupAdminRequest.VerifyRestorePoint;
import io.dure.rpc.BackupRequest.Intact;
import io.dure.rpc.BackupRequest.Step;
import io.dure.runtime.loop.Async;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the records of a restore point for {@code backup verify}, on the home event loop. */
record Verification(BackupServices services, Downloads downloads) {
  /** A step ends after this time, so that the command can show progress. */
  private static final long STEP_MS = 2_000;

  /** Returns the tiered records of a topic in a point, by partition. */
  static Map<Integer, List<Span>> spans(
      RestorePoint.Topic topic, Map<PartitionId, RemoteRange> ranges) {
    Map<Integer, List<Span>> all = new TreeMap<>();
    for (int i = 0; i < topic.partitions().size(); i++) {
      RemoteRange range = ranges.getOrDefault(new PartitionId(topic.id(), i), RemoteRange.NONE);
      List<Span> spans = range.below(topic.partitions().get(i).start());
      if (!spans.isEmpty()) {
        all.put(i, spans);
      }
    }
    return all;
  }

  /** Reads the next part of a partition in the backup at this URL, up to the first gap. */
  Async<VerifyRestorePoint.Response> step(String url, VerifyRestorePoint request) {
    PartitionBackup rest = request.rest();
    Chunk last =
        rest.last()
            .filter(it -> 0 <= rest.start() && rest.start() < rest.end() && rest.end() <= it.end())
            .filter(it -> request.span().map(span -> span.last().equals(it)).orElse(true))
            .orElseThrow(() -> BackupException.permanent("A restore point has no such offsets."));
    Span span = request.span().orElse(Span.of(url, last, rest.start(), rest.end(), 0, -1));
    Series series = Series.of(services::reader, Optional.of(url), request.partition(), span);
    long deadlineMs = services.nowMs() + STEP_MS;
    var progress =
        new Object() {
          long next = rest.start();
          long bytes;
        };
    return downloads
        .forEachWhile(
            series,
            rest.start(),
            rest.end(),
            piece -> {
              progress.next = piece.end();
              progress.bytes += piece.sizeBytes();
              return Async.of(services.nowMs() < deadlineMs);
            })
        .map(_ -> new VerifyRestorePoint.Response(progress.next, progress.bytes, Optional.empty()))
        .recover(e ->
            e instanceof GapException found
                ? report(url, found.gap())
                    .map(_ ->
                        new VerifyRestorePoint.Response(
                            found.gap().end(), progress.bytes, Optional.of(e.text())))
                : Async.failure(e))
        .then(response -> {
          var read = new Intact(request.partition(), last.series(), rest.start(), progress.next);
          return reportIntact(url, read).map(_ -> response);
        });
  }

  private Async<?> report(String url, Gap gap) {
    return mayBeOwn(url, gap.partition()) ? services.reportDamage(gap) : Async.DONE;
  }

  /** A failure is ignored, because the controller's next check finds a repair too. */
  private Async<?> reportIntact(String url, Intact read) {
    return read.from() < read.end() && mayBeOwn(url, read.partition())
        ? services.toController(read).orElse(Step.DONE, _ -> {})
        : Async.DONE;
  }

  /** Any URL may lead to the cluster's own backup, and the controller checks what it receives. */
  private boolean mayBeOwn(String url, PartitionId id) {
    return services.ownUrl().equals(Optional.of(url))
        || (services.ownUrl().isPresent() && services.image().partition(id).isPresent());
  }
}
