package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.loop.ManualFlushes;
import io.dure.runtime.states.ReplicaStates;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests that a running broker reports to a peer which of the peer's processes are missing from its
 * data directory history.
 */
class PreviousIncarnationsTest {
  private static final NodeId PEER = new NodeId(2);
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);
  private static final UUID THIRD = new UUID(0, 3);

  private final PreviousIncarnations incarnations =
      new PreviousIncarnations(
          new NodeId(1), ReplicaStates.open(new SimDisk(new SimRng(1)), new ManualFlushes()));

  /** The first process of the peer is registered. */
  private final ClusterImage image =
      ClusterImage.EMPTY.apply(
          List.of(
              new MetadataRecord.BrokerRegistered(
                  PEER,
                  FIRST,
                  new Incarnation(1),
                  new Endpoint("b", 9092),
                  Optional.empty(),
                  List.of(),
                  false,
                  true)),
          2);

  private Optional<UUID> connect(UUID... processes) {
    return incarnations.onConnected(image, PEER, new DataDirectoryHistory(List.of(processes), 1));
  }

  @Test
  void seenButUnregisteredProcessIsReportedMissing() {
    assertThat(connect(FIRST, SECOND)).isEmpty();
    incarnations.onHeard(PEER, SECOND);

    assertThat(connect(FIRST, THIRD)).contains(SECOND);
    incarnations.onHeard(PEER, THIRD);
    assertThat(connect(FIRST, THIRD, new UUID(0, 4))).contains(SECOND);
    assertThat(connect(FIRST, SECOND, THIRD, new UUID(0, 5))).isEmpty();
  }

  /** The peer's disk was replaced and then repopulated. */
  @Test
  void processesBeforeKnownMissingProcessAreNotReported() {
    assertThat(connect(FIRST, SECOND)).isEmpty();
    incarnations.onHeard(PEER, SECOND);
    assertThat(connect(FIRST, THIRD)).contains(SECOND);
    incarnations.onHeard(PEER, THIRD);

    var fourth = new UUID(0, 4);
    assertThat(connect(fourth)).contains(SECOND);
    incarnations.onHeard(PEER, fourth);
    assertThat(connect(fourth, SECOND, new UUID(0, 5))).isEmpty();
  }

  /**
   * The peer's disk was replaced, and another broker has reported the last process before the
   * replacement.
   */
  @Test
  void recordedProcessCoversItsPredecessors() {
    assertThat(connect(FIRST, SECOND)).isEmpty();
    incarnations.onHeard(PEER, SECOND);
    assertThat(connect(FIRST, SECOND, THIRD)).isEmpty();
    incarnations.onHeard(PEER, THIRD);

    var fourth = new UUID(0, 4);
    assertThat(connect(THIRD, fourth)).isEmpty();
    assertThat(connect(FIRST, SECOND, fourth)).contains(THIRD);
  }

  /** The process may have exited before it was recorded in its data directory. */
  @Test
  void processThatOnlyConnectedIsNotReportedMissing() {
    assertThat(connect(FIRST, SECOND)).isEmpty();
    incarnations.onHeard(PEER, FIRST); // a late message

    assertThat(connect(FIRST, THIRD)).isEmpty();
  }

  @Test
  void removedPeerMayRejoinWithNewDataDirectory() {
    connect(FIRST);
    incarnations.onHeard(PEER, FIRST);
    incarnations.onRecord(new MetadataRecord.BrokerRemoved(PEER));

    assertThat(connect(SECOND)).isEmpty();
  }
}
