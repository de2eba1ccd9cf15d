package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.log.Damage;
import io.dure.log.LogRepair;
import io.dure.log.SegmentRewrite;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.storage.LogFileTask;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Repairs one damaged stretch of a log with the records of other replicas ({@link StretchRequest}).
 * The same bytes take the damaged place. If no replica has them, because each compacts its own log,
 * or if the device accepts no data there, the whole segment is rewritten. That needs the records of
 * all its damaged stretches. Accessed only from the partition's event loop.
 */
final class StretchRepair {
  /** How the repair ended. */
  enum Outcome {
    MENDED,
    /** No replica that answered has the records, or the segment cannot be rewritten yet. */
    NOT_FOUND,
    /** The replica was closed, the disk failed under it, or the log has changed there. */
    OVER
  }

  private final LoopContext context;
  private final BrokerRequests brokerRequests;
  private final ReplicaHost host;
  private final Damage damage;
  private final Consumer<Outcome> done;
  private final ArrayDeque<Damage> toRequest = new ArrayDeque<>();
  private final List<SegmentRewrite.Patch> patches = new ArrayList<>(1);

  /** Why the device did not accept the data in the damaged place. */
  private Optional<DiskException> refusal = Optional.empty();

  StretchRepair(
      LoopContext context,
      BrokerRequests brokerRequests,
      ReplicaHost host,
      Damage damage,
      Consumer<Outcome> done) {
    this.context = context;
    this.brokerRequests = brokerRequests;
    this.host = host;
    this.damage = damage;
    this.done = done;
  }

  void begin() {
    if (host.log().repair().dropIfDeleted(damage)) {
      host.onStartMoved(host.history().start());
    }
    boolean mayBeCompacted =
        damage.version() > 0 || host.log().settings().compactionSettings().enabled();
    request(
        damage,
        false,
        this::mendInPlace,
        mayBeCompacted ? this::requestForRewriting : () -> end(Outcome.NOT_FOUND));
  }

  private void request(
      Damage stretch, boolean compacted, Predicate<ByteBuffer> taker, Runnable notFound) {
    new StretchRequest(context, brokerRequests, host, stretch, compacted, taker, notFound).begin();
  }

  private void end(Outcome outcome) {
    done.accept(host.isClosed() ? Outcome.OVER : outcome);
  }

  // ---- in the damaged place ----

  private boolean mendInPlace(ByteBuffer batches) {
    Optional<Runnable> writing = host.log().repair().mending(damage, batches);
    writing.ifPresent(task -> run(task, this::onWritten));
    return writing.isPresent();
  }

  private void onWritten(Optional<DiskException> failure) {
    if (failure.isEmpty()) {
      host.log().repair().mended(damage);
      end(Outcome.MENDED);
    } else if (failure.get().passes()) {
      end(Outcome.NOT_FOUND);
    } else {
      refusal = failure;
      requestForRewriting();
    }
  }

  // ---- in a new segment ----

  private void requestForRewriting() {
    if (host.isClosed()) {
      end(Outcome.OVER);
      return;
    }
    toRequest.addAll(host.log().repair().damagesIn(damage.segment()));
    if (toRequest.contains(damage)) {
      requestNext();
    } else {
      end(Outcome.OVER);
    }
  }

  private void requestNext() {
    Damage stretch = toRequest.removeFirst();
    request(stretch, true, batches -> take(stretch, batches), () -> end(Outcome.NOT_FOUND));
  }

  private boolean take(Damage stretch, ByteBuffer batches) {
    // A replica may have compacted the same records to the same bytes.
    if (refusal.isEmpty() && stretch.equals(damage) && mendInPlace(batches)) {
      return true;
    }
    Optional<SegmentRewrite.Patch> patch = host.log().repair().patch(stretch, batches);
    patch.ifPresent(fitting -> {
      patches.add(fitting);
      if (toRequest.isEmpty()) {
        rewrite();
      } else {
        requestNext();
      }
    });
    return patch.isPresent();
  }

  private void rewrite() {
    if (host.groupCommitLog().isCompacting()) {
      end(Outcome.NOT_FOUND); // it writes a new segment of the same name; the next attempt follows
      return;
    }
    LogRepair log = host.log().repair();
    Optional<SegmentRewrite> rewrite = log.rewriting(patches);
    if (rewrite.isPresent()) {
      run(rewrite.get(), failure -> onRewritten(rewrite.get(), failure));
    } else {
      closeSegment();
      end(Outcome.NOT_FOUND);
    }
  }

  /** Only a closed segment can be rewritten: has the next attempt find it closed. */
  private void closeSegment() {
    try {
      host.groupCommitLog().rollIfActive(damage.from());
    } catch (DiskException e) {
      if (!e.passes()) {
        host.diskFailed(e);
      }
    }
  }

  /** If this fails, only the new segment is lost. */
  private void onRewritten(SegmentRewrite rewrite, Optional<DiskException> failure) {
    var replaced = new boolean[1];
    if (failure.isEmpty()) {
      context.runOrStop(host.id(), () -> replaced[0] = host.log().repair().replace(rewrite));
    } else if (failure.get().isCorrupt()) {
      host.lookForDamage(damage.segment()); // the segment has more than is known
    }
    if (!replaced[0]) {
      rewrite.abandon();
    }
    end(replaced[0] ? Outcome.MENDED : Outcome.NOT_FOUND);
  }

  // ---- on the disk ----

  /** Runs a task in the background; {@code then} gets its failure. */
  private void run(Runnable task, Consumer<Optional<DiskException>> then) {
    if (!host.groupCommitLog().beginWork()) {
      abandon(task);
      end(Outcome.OVER);
      return;
    }
    var attempt = new LogFileTask(task);
    context
        .backgroundTasks()
        .submit(
            attempt,
            context.loop(),
            () -> {
              boolean closing = host.groupCommitLog().isClosing();
              if (closing) {
                abandon(task);
              } else {
                then.accept(attempt.failure());
              }
              host.groupCommitLog().endWork();
              if (closing) {
                done.accept(Outcome.OVER);
              }
            });
  }

  private static void abandon(Runnable task) {
    if (task instanceof SegmentRewrite rewrite) {
      rewrite.abandon();
    }
  }
}
