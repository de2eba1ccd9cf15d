package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.sim.queue.History;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The offsets that groups have committed. The offsets of a group only increase. */
final class OffsetModel {
  /** A commit that has been requested. */
  final class Commit {
    private final long startNs = run.nowNs();
    private long offset;
    private long confirmedNs = History.NEVER;

    private Commit(long offset) {
      this.offset = offset;
    }

    void confirm() {
      confirmedNs = run.nowNs();
    }
  }

  private record Position(String group, Partition partition) {}

  private final Run run;
  private final Map<Position, List<Commit>> commits = new LinkedHashMap<>();

  /** The time until which a deleted topic may have been without offsets. */
  private long hiddenUntilNs;

  OffsetModel(Run run) {
    this.run = run;
  }

  private List<Commit> commitsOf(String group, Partition partition) {
    return commits.computeIfAbsent(new Position(group, partition), _ -> new ArrayList<>());
  }

  Commit begin(String group, Partition partition, long offset) {
    var commit = new Commit(offset);
    commitsOf(group, partition).add(commit);
    return commit;
  }

  void onTopicDeleted() {
    hiddenUntilNs = History.NEVER;
  }

  void onTopicRestored() {
    hiddenUntilNs = run.nowNs();
  }

  /** Returns whether a request at this time may find no offset, because its topic is deleted. */
  boolean mayBeHidden(long sentNs) {
    return sentNs < hiddenUntilNs;
  }

  void onGroupDeleted(String group) {
    commits.keySet().removeIf(it -> it.group().equals(group));
  }

  /** Returns the highest offset whose commit is confirmed, or 0. */
  long confirmed(String group, Partition partition) {
    return commitsOf(group, partition).stream()
        .filter(it -> it.confirmedNs != History.NEVER)
        .mapToLong(it -> it.offset)
        .reduce(0, Math::max);
  }

  /** Checks the response to OffsetFetch, which is 0 for a group without an offset. */
  void check(String group, Partition partition, long offset) {
    long least = confirmed(group, partition);
    long most =
        commitsOf(group, partition).stream().mapToLong(it -> it.offset).reduce(0, Math::max);
    require(
        least <= offset && offset <= most,
        "a group has the offset that it has committed",
        () ->
            "%s is at %d in %s, instead of %d to %d"
                .formatted(group, offset, partition, least, most));
  }

  void rewind(Cut cut) {
    commits.forEach((position, all) -> {
      all.removeIf(it -> it.startNs > cut.untilNs());
      for (Commit commit : all) {
        if (commit.confirmedNs > cut.sinceNs()) {
          commit.confirmedNs = History.NEVER;
          commit.offset = Math.min(commit.offset, cut.endOf(position.partition()));
        }
      }
    });
  }
}
