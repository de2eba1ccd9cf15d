package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.Rng;
import io.dure.metadata.PartitionImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.verify.VerifiedStops;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.Verification;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Has the leaders compare the last records of sealed partitions with the source. */
final class TailCheck {
  private static final int CONCURRENT_PARTITIONS = 8;
  private static final int ATTEMPTS = 3;

  private final Round round;
  private final List<MirrorFinding> blockers = new ArrayList<>();

  private TailCheck(Round round) {
    this.round = round;
  }

  /** Passes the blockers to {@code done}. No further partition is compared after the first. */
  static void run(
      Round round, List<MirrorTopics.Partition> partitions, Consumer<List<MirrorFinding>> done) {
    var check = new TailCheck(round);
    Tasks.run(
        partitions,
        CONCURRENT_PARTITIONS,
        (partition, next) -> check.start(partition, ATTEMPTS, next),
        () -> done.accept(check.blockers));
  }

  private void start(MirrorTopics.Partition partition, int attempts, Runnable done) {
    if (!blockers.isEmpty()) {
      done.run();
      return;
    }
    Rng rng = round.services().rng();
    compare(
        partition.id(),
        new UUID(rng.nextLong(), rng.nextLong()),
        0,
        result -> {
          if (result.state() == Verification.State.FAILED && attempts > 1) {
            round.after(round.timing().switchMs(), () -> start(partition, attempts - 1, done));
            return;
          }
          if (result.state() != Verification.State.EQUAL) {
            blockers.add(blocker(partition.source(), result));
          }
          done.run();
        });
  }

  private void compare(PartitionId partition, UUID run, int part, Consumer<Verification> done) {
    Optional<NodeId> leader = round.image().partition(partition).flatMap(PartitionImage::leader);
    if (leader.isEmpty()) {
      done.accept(Verification.failed("it has no leader in this cluster"));
      return;
    }
    round.request(
        leader.get(),
        new MirrorRequest.Verify(partition, run, part, true),
        2L * round.timing().requestTimeoutMs(),
        response -> {
          Verification result =
              response.orElseGet(() -> Verification.failed("its leader did not respond"));
          if (result.state() == Verification.State.RUNNING) {
            compare(partition, run, part + 1, done);
          } else if (result.state() == Verification.State.DIFFERENT) {
            // Further records would move the difference out of the next attempt's range.
            MirrorServices services = round.services();
            Consumer<Verification> saved = round.guard(_ -> done.accept(result));
            new VerifiedStops(services.cluster(), services.home(), partition, result, saved).save();
          } else {
            done.accept(result);
          }
        });
  }

  private MirrorFinding blocker(SourcePartition partition, Verification result) {
    if (result.state() != Verification.State.DIFFERENT) {
      String text = "Partition %s cannot be compared with the source".formatted(partition);
      return Code.PARTITION_UNKNOWN.ofPartition(
          partition.topic(), partition.index(), Messages.because(text, result.detail()));
    }
    String text =
        Messages.because(
                "Partition %s differs from the source".formatted(partition), result.detail())
            + " To copy the topic again, cancel the promotion and run: %s --recopy --topics %s"
                .formatted(Messages.command("resume", round.mirror()), partition.topic());
    return Code.RECORDS_DIFFER.ofPartition(partition.topic(), partition.index(), text);
  }
}
