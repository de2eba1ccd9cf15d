package io.dure.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.VerifiedTransaction;
import io.dure.coordinator.ProducerRef;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupResponse.FetchedOffset;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReaders;
import io.dure.group.StoredOffset;
import io.dure.log.format.TxnMarker;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a duplicate transaction marker completes only the transaction to which it belongs.
 */
class RepeatedMarkerTest {
  private static final String GROUP = "g";
  private static final long PRODUCER = 7;
  private static final short TRANSACTION_VERSION = 2;

  private final GroupCluster cluster = new GroupCluster(1);
  private final OffsetKey key = new OffsetKey("t", TopicId.ZERO, 0);

  @Test
  void markerCommittedLateDoesNotEndTheNextTransaction() {
    fetch(); // wait for the coordinator
    commitInTransaction((short) 0, 10);
    appendCommitMarker((short) 1);
    cluster.runForMs(200);

    List<SimNode> followers = cluster.others(coordinator());
    followers.forEach(SimNode::freeze);
    appendCommitMarker((short) 1);
    cluster.runForMs(20);
    commitInTransaction((short) 1, 20);
    followers.forEach(SimNode::thaw);
    cluster.runForMs(200);

    assertThat(fetch().offset().map(StoredOffset::offset)).contains(10L);
    appendCommitMarker((short) 2);
    cluster.runForMs(200);
    assertThat(fetch().offset().map(StoredOffset::offset)).contains(20L);
  }

  private SimNode coordinator() {
    return cluster.coordinators(GROUP).getFirst();
  }

  private FetchedOffset fetch() {
    var command = new GroupCommand.FetchOffsets(GROUP, OffsetReaders.NON_MEMBER, List.of(key));
    return cluster.submit(GROUP, command).offsets().getFirst();
  }

  private void commitInTransaction(short epoch, long offset) {
    SimNode node = coordinator();
    List<CoordinatorReply<Preparation>> replies = new ArrayList<>();
    cluster.at(node).prepare(GROUP, PRODUCER, epoch, node.loop(), replies::add);
    cluster.runForMs(20);
    var prepared = (CoordinatorReply.Answered<Preparation>) replies.getFirst();
    var guard = ((Preparation.NeedsVerification) prepared.response()).guard();
    var command =
        new GroupCommand.CommitInTransaction(
            GROUP,
            new ProducerRef(PRODUCER, epoch),
            MemberRef.dynamic(""),
            -1,
            true,
            List.of(new OffsetToCommit(key, offset, -1, "")));
    var transaction = new VerifiedTransaction(PRODUCER, epoch, guard);
    cluster.at(node).submit(GROUP, command, transaction, node.loop(), _ -> {});
    cluster.runForMs(20);
  }

  private void appendCommitMarker(short epoch) {
    SimNode node = coordinator();
    node.node()
        .partitions()
        .appendMarker(
            cluster.offsets(cluster.indexOf(GROUP)),
            new TxnMarker(PRODUCER, epoch, 1, true, TRANSACTION_VERSION),
            -1,
            cluster.nowMs() + 2_000,
            node.loop(),
            _ -> {});
  }
}
