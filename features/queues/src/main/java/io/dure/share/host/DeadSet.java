package io.dure.share.host;

import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.share.core.RecordRemedies.Entry;
import io.dure.share.core.SharePartition;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The records of a share-partition that are dead now. Only these can be redriven.
 *
 * <p>A redrive also reopens records that are older than the known dead ones. It first looks the
 * records up in the log, because compaction does not notify queues.
 *
 * @param removed those of the requested offsets at which the log has no record
 */
record DeadSet(SharePartition core, Set<Long> removed) {
  private static final int MAX_LISTED = 10_000;

  FindDead.Response find(FindDead request) {
    List<Long> listed =
        request.listFrom().stream()
            .flatMap(from -> core.remedies().dead(from, MAX_LISTED).stream())
            .map(Entry::offset)
            .toList();
    var records = new DeadRecords(states(request.offsets()), listed);
    return new FindDead.Response(WireError.NONE.code(), Optional.empty(), records);
  }

  Redrive.Response redrive(List<Long> offsets) {
    List<State> states = states(offsets);
    List<Long> dead =
        IntStream.range(0, offsets.size())
            .filter(i -> states.get(i).isRedrivable())
            .mapToObj(offsets::get)
            .toList();
    forgetRemoved();
    return new Redrive.Response(
        WireError.NONE.code(), Optional.empty(), core.redrive(dead), states);
  }

  /** Drops the dead records that are gone, which would otherwise count as dead permanently. */
  private void forgetRemoved() {
    List<Long> gone =
        core.remedies().describe(List.copyOf(removed)).stream()
            .filter(it -> state(it) == State.DEAD)
            .map(Entry::offset)
            .toList();
    core.redrive(gone);
    gone.forEach(core.remedies()::dropDeleted);
  }

  private List<State> states(List<Long> offsets) {
    return core.remedies().describe(offsets, removed).stream().map(DeadSet::state).toList();
  }

  private static State state(Entry record) {
    return switch (record.standing()) {
      case DEAD -> State.DEAD;
      case UNKNOWN -> State.UNKNOWN;
      case COMPLETED -> State.COMPLETED;
      case DELETED -> State.DELETED;
      case NOT_READ, SHELVED, BLOCKED, DELAYED, AVAILABLE, IN_FLIGHT, ARCHIVING -> State.PENDING;
    };
  }
}
