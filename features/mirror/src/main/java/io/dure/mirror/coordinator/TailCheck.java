package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.Rng;
import io.dure.metadata.PartitionImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.verify.VerifiedStops;
import io.dure.mirror.verify.Verifier;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.Verification;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Has the leaders compare the last records of sealed partitions with the source. */
final class TailCheck {

  private static final int ATTEMPTS = 3;

  private final Round round;
  private final List<MirrorFinding> blockers = new ArrayList<>();

  private TailCheck(Round round) {
    this.round = round;
  }

  /** Returns the blockers. No further partition is compared after the first. */
  static Async<List<MirrorFinding>> run(Round round, List<MirrorTopics.Partition> partitions) {
    var check = new TailCheck(round);
    // The time in a leader's queue would count toward the timeout, which a slow source would then
    // always exceed.
    Map<Optional<NodeId>, List<MirrorTopics.Partition>> byLeader =
        partitions.stream()
            .collect(
                Collectors.groupingBy(
                    it -> check.leaderOf(it.id()), LinkedHashMap::new, Collectors.toList()));
    return Async.all(
            byLeader.values(),
            led -> Async.each(led, Verifier.MAX_ACTIVE_PARTS, it -> check.attempt(it, ATTEMPTS)))
        .map(_ -> check.blockers);
  }

  private Async<Unit> attempt(MirrorTopics.Partition partition, int attempts) {
    if (!blockers.isEmpty()) {
      return Async.DONE;
    }
    Rng rng = round.services().rng();
    return compare(partition.id(), new UUID(rng.nextLong(), rng.nextLong()), 0)
        .then(result -> {
          if (result.state() == Verification.State.FAILED && attempts > 1) {
            return round
                .pause(round.timing().switchMs())
                .then(_ -> attempt(partition, attempts - 1));
          }
          if (result.state() != Verification.State.EQUAL) {
            blockers.add(blocker(partition.source(), result));
          }
          return Async.DONE;
        });
  }

  private Optional<NodeId> leaderOf(PartitionId partition) {
    return round.image().partition(partition).flatMap(PartitionImage::leader);
  }

  private Async<Verification> compare(PartitionId partition, UUID run, int part) {
    Optional<NodeId> leader = leaderOf(partition);
    if (leader.isEmpty()) {
      return Async.of(Verification.failed("it has no leader in this cluster"));
    }
    var request = new MirrorRequest.Verify(partition, run, part, true);
    return round
        .request(leader.get(), request, 2L * round.timing().requestTimeoutMs())
        .map(it -> it.orElseGet(() -> Verification.failed("its leader did not respond")))
        .then(result ->
            switch (result.state()) {
              case RUNNING -> compare(partition, run, part + 1);
              case DIFFERENT -> stop(partition, result).map(_ -> result);
              default -> Async.of(result);
            });
  }

  /** Further records would move the difference out of the next attempt's range. */
  private Async<Verification> stop(PartitionId partition, Verification difference) {
    MirrorServices services = round.services();
    return round.await(done ->
        new VerifiedStops(services.cluster(), services.home(), partition, difference, done).save());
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
