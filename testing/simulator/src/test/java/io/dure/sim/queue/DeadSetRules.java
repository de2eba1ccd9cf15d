package io.dure.sim.queue;

import static io.dure.sim.queue.DeliveryRules.violation;

import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.Violation;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.queue.History.Call;
import io.dure.sim.queue.History.Events;
import io.dure.sim.queue.History.RecordId;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The rules that only dead records are redriven, and that the leader knows which are dead. If a
 * record has both an acceptance and a failure that may have taken effect, either outcome is valid.
 */
record DeadSetRules(QueueProfile profile, History history, FaultyCluster cluster, Brokers brokers) {
  private static final long TIMEOUT_MS = 60_000;
  private static final long POLL_MS = 100;

  /** Checks a partition for which the group reports no lag. */
  void check(PartitionId partition, List<LogRecord> visible, ShareSummary summary) {
    List<Long> offsets = visible.stream().map(LogRecord::offset).toList();
    DeadRecords found = find(partition, offsets);
    List<Long> dead = new ArrayList<>();
    for (int i = 0; i < offsets.size(); i++) {
      var id = new RecordId(partition, offsets.get(i));
      checkRedrives(id);
      checkState(id, found.states().get(i));
      if (found.states().get(i) == State.DEAD) {
        dead.add(id.offset());
      }
    }
    if (!dead.equals(found.listed()) || dead.size() != summary.dead()) {
      throw new Violation(
          "the dead records %s are listed as %s and counted in %s"
              .formatted(dead, found.listed(), summary));
    }
  }

  /** Checks that no deleted record with a dead letter counts as completed unless it is. */
  void checkDeleted(PartitionId partition, List<RecordId> records) {
    List<RecordId> failed =
        records.stream()
            .filter(
                it -> it.partition().equals(partition) && history.deletedNs(it) != History.NEVER)
            .filter(it -> failuresNs(history.of(it)).findAny().isPresent())
            .toList();
    if (!failed.isEmpty()) {
      DeadRecords found = find(partition, failed.stream().map(RecordId::offset).toList());
      for (int i = 0; i < failed.size(); i++) {
        checkState(failed.get(i), found.states().get(i));
      }
    }
  }

  private void checkRedrives(RecordId id) {
    Events events = history.of(id);
    for (Call redrive : events.redrives()) {
      long sinceNs = pendingSinceNs(events, redrive.startNs());
      // A leader forgets deleted records, which return if the deletion was not committed.
      if (redrive.isConfirmed()
          && history.deletedNs(id) > redrive.confirmedNs()
          && failuresNs(events).noneMatch(ns -> sinceNs < ns && ns < redrive.confirmedNs())) {
        throw violation("only a dead record is redriven", id, List.of(redrive, events));
      }
    }
  }

  private void checkState(RecordId id, State state) {
    Events events = history.of(id);
    long sinceNs = pendingSinceNs(events, History.NEVER);
    boolean mayBeDeleted = history.deletedNs(id) != History.NEVER;
    boolean isValid =
        switch (state) {
          case DEAD -> failuresNs(events).anyMatch(ns -> ns > sinceNs);
          case COMPLETED ->
              events.submitted(Acknowledgement.Type.ACCEPT).anyMatch(ns -> ns > sinceNs);
          case DELETED, UNKNOWN -> mayBeDeleted;
          case PENDING, REPLACED, UNREAD -> false;
        };
    if (!isValid) {
      throw violation("the leader knows which records are dead", id, List.of(state, events));
    }
  }

  private LongStream failuresNs(Events events) {
    return events.failures(profile.maxDeliveries());
  }

  /** Returns the start of the last redrive that was confirmed before a time, or 0. */
  private static long pendingSinceNs(Events events, long beforeNs) {
    return events.redrives().stream()
        .filter(it -> it.confirmedNs() < beforeNs)
        .mapToLong(Call::startNs)
        .reduce(0, Math::max);
  }

  private DeadRecords find(PartitionId partition, List<Long> offsets) {
    var key = new ShareKey(QueueProfile.GROUP, partition);
    var request = new FindDead(key, offsets, Optional.of(0L));
    List<FindDead.Response> responses = new ArrayList<>();
    cluster.await(
        () -> "the leader lists the dead records of partition " + partition.index(),
        TIMEOUT_MS,
        () -> {
          brokers
              .leaderOf(partition)
              .map(it -> it.sim().node().brokerHandlers())
              .ifPresent(leader -> leader.handle(request, it -> it.ifPresent(responses::add)));
          cluster.scheduler().runForMs(POLL_MS);
          responses.removeIf(it -> it.errorCode() != WireError.NONE.code());
          return !responses.isEmpty();
        });
    return responses.getFirst().records();
  }
}
