package io.dure.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.controller.Controller;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Verifies that the number of voters follows the number of brokers, one change at a time. */
class QuorumVoterPlannerTest {
  private static final ControllerSettings SETTINGS =
      ControllerSettings.DEFAULTS.withBalance(
          BalanceSettings.DEFAULTS.withStaticSettings(false, 1_000, 1));

  private final Controller controller =
      new Controller(new NodeId(1), SETTINGS, MemoryBudgets.ofHeap(Long.MAX_VALUE));
  private long nowMs = 5;

  private static NodeId node(int id) {
    return new NodeId(id);
  }

  private static List<NodeId> nodes(int... ids) {
    var nodes = new ArrayList<NodeId>();
    for (int id : ids) {
      nodes.add(node(id));
    }
    return nodes;
  }

  private static MetadataRecord registered(int id, String rack) {
    return new MetadataRecord.BrokerRegistered(
        node(id),
        new UUID(0, id),
        new Incarnation(id),
        new Endpoint("h", 9000 + id),
        Optional.of(rack).filter(each -> !each.isEmpty()),
        List.of(),
        false,
        false);
  }

  /** Activates the controller of a cluster with the given brokers. */
  private void lead(List<NodeId> voters, MetadataRecord... brokers) {
    var records = new ArrayList<MetadataRecord>(List.of(brokers));
    records.add(new MetadataRecord.ClusterFormed(new UUID(1, 1)));
    records.add(new MetadataRecord.VotersChanged(voters));
    ClusterImage image = ClusterImage.EMPTY.apply(records, 100);
    controller.step(
        new ControllerEvent.Activated(1, image, new HashSet<>(voters), new UUID(1, 1), nowMs));
  }

  private List<List<NodeId>> settled(int... inSync) {
    return controller.step(new ControllerEvent.QuorumSettled(Set.copyOf(nodes(inSync)))).stream()
        .filter(ControllerEffect.Append.class::isInstance)
        .flatMap(effect -> ((ControllerEffect.Append) effect).records().stream())
        .filter(MetadataRecord.VotersChanged.class::isInstance)
        .map(record -> ((MetadataRecord.VotersChanged) record).voters())
        .toList();
  }

  private static MetadataRecord[] brokers(int count) {
    var all = new MetadataRecord[count];
    for (int i = 0; i < count; i++) {
      all[i] = registered(i + 1, "");
    }
    return all;
  }

  /** Returns brokers 1, 2, ... in the racks that the letters name, followed by other records. */
  private static MetadataRecord[] inRacks(String racks, MetadataRecord... others) {
    var all = new ArrayList<MetadataRecord>();
    for (int i = 0; i < racks.length(); i++) {
      all.add(registered(i + 1, racks.substring(i, i + 1)));
    }
    all.addAll(List.of(others));
    return all.toArray(MetadataRecord[]::new);
  }

  private void passGracePeriod() {
    nowMs += 1_001;
    controller.step(new ControllerEvent.BrokerContacted(node(1), new UUID(0, 1), nowMs));
  }

  @Test
  void threeVotersAreUsedIfOneRackWouldHoldThreeOfFive() {
    lead(nodes(1, 2, 3, 4, 5), inRacks("abcaa"));

    assertThat(settled(1, 2, 3, 4, 5)).containsExactly(nodes(1, 2, 3, 4));
    assertThat(settled(1, 2, 3, 4, 5)).containsExactly(nodes(1, 2, 3));
    assertThat(settled(1, 2, 3, 4, 5)).isEmpty();
  }

  @Test
  void fiveVotersRemainIfThreeWouldBeNoBetter() {
    for (String racks : List.of("abcab", "abcda", "aaabb", "aaaab", "aaaaa", "aaa")) {
      lead(nodes(1, 2, 3, 4, 5), inRacks(racks));
      assertThat(settled(1, 2, 3, 4, 5)).as(racks).isEmpty();
    }
  }

  @Test
  void voterOfMajorityRackIsReplacedByBrokerOfAnotherRack() {
    lead(nodes(1, 2, 3), inRacks("aabc"));
    assertThat(settled(1, 2, 3)).isEmpty();
    assertThat(settled(1, 2, 4)).isEmpty();
    assertThat(settled(1, 2, 3, 4)).containsExactly(nodes(1, 2, 3, 4));
    assertThat(settled(1, 2, 3, 4)).containsExactly(nodes(1, 3, 4));
    assertThat(settled(1, 2, 3, 4)).isEmpty();

    lead(nodes(1, 2, 3, 4, 5), inRacks("aaabcb"));
    assertThat(settled(1, 2, 3, 4, 5, 6)).containsExactly(nodes(1, 2, 3, 4, 5, 6));
    assertThat(settled(1, 2, 3, 4, 5, 6)).containsExactly(nodes(1, 2, 4, 5, 6));
    assertThat(settled(1, 2, 3, 4, 5, 6)).isEmpty();
  }

  @Test
  void votersAreNotExchangedBetweenTwoRacks() {
    lead(nodes(1, 2, 3), inRacks("aabb"));
    assertThat(settled(1, 2, 3, 4)).isEmpty();

    lead(nodes(1), inRacks("ab"));
    assertThat(settled(1, 2)).isEmpty();
  }

  @Test
  void offlineBrokerDoesNotChangeNumberOfVoters() {
    var fenced = new MetadataRecord.BrokerFenced(node(5), new Incarnation(5));
    lead(nodes(1, 2, 3, 4, 5), inRacks("abcab", fenced));

    assertThat(settled(1, 2, 3, 4)).isEmpty();
    passGracePeriod();
    assertThat(settled(1, 2, 3, 4)).isEmpty();
  }

  @Test
  void twoBrokersHaveOneVoterAndThreeHaveThree() {
    lead(nodes(1), brokers(2));
    assertThat(settled(1, 2)).isEmpty();

    lead(nodes(1), brokers(3));
    assertThat(settled(1, 2, 3)).containsExactly(nodes(1, 2));
    assertThat(settled(1, 2, 3)).containsExactly(nodes(1, 2, 3));
    assertThat(settled(1, 2, 3)).isEmpty();
  }

  @Test
  void outOfSyncBrokerIsNotPromotedToVoter() {
    lead(nodes(1), brokers(3));

    assertThat(settled(1)).isEmpty();
    assertThat(settled(1, 3)).containsExactly(nodes(1, 3));
    assertThat(settled(1, 3)).isEmpty();
  }

  @Test
  void votersSpanRacksAndAreLimitedToFive() {
    lead(nodes(1), registered(1, "a"), registered(2, "a"), registered(3, "b"), registered(4, "c"));
    assertThat(settled(1, 2, 3, 4)).containsExactly(nodes(1, 3));
    assertThat(settled(1, 2, 3, 4)).containsExactly(nodes(1, 3, 4));
    assertThat(settled(1, 2, 3, 4)).isEmpty();

    lead(nodes(1, 2, 3), brokers(6));
    assertThat(settled(1, 2, 3, 4, 5, 6)).containsExactly(nodes(1, 2, 3, 4));
    assertThat(settled(1, 2, 3, 4, 5, 6)).containsExactly(nodes(1, 2, 3, 4, 5));
    assertThat(settled(1, 2, 3, 4, 5, 6)).isEmpty();
  }

  @Test
  void voterSetShrinksWithClusterAndKeepsController() {
    lead(nodes(1, 2, 3, 4, 5), brokers(3));
    // Initial voters that never registered count until they are replaced, so this cluster has five
    // brokers.
    assertThat(settled(1, 2, 3)).isEmpty();

    lead(nodes(1, 2), brokers(2));
    assertThat(settled(1, 2)).containsExactly(nodes(1));
  }

  @Test
  void offlineVoterIsReplacedByAddingBeforeRemoving() {
    MetadataRecord[] all = new MetadataRecord[5];
    System.arraycopy(brokers(4), 0, all, 0, 4);
    all[4] = new MetadataRecord.BrokerFenced(node(2), new Incarnation(2));
    lead(nodes(1, 2, 3), all);

    assertThat(settled(1, 3, 4)).isEmpty();
    passGracePeriod();
    assertThat(settled(1, 3, 4)).containsExactly(nodes(1, 2, 3, 4));
    assertThat(settled(1, 3, 4)).containsExactly(nodes(1, 3, 4));
    assertThat(settled(1, 3, 4)).isEmpty();
  }

  @Test
  void decommissionedBrokerIsRemovedFromVoters() {
    MetadataRecord[] all = new MetadataRecord[5];
    System.arraycopy(brokers(4), 0, all, 0, 4);
    all[4] =
        new MetadataRecord.ConfigChanged(
            ConfigResource.ALL_BROKERS, BalanceKeys.DECOMMISSIONED.key(), Optional.of("1"));
    lead(nodes(1, 2, 3), all);

    assertThat(settled(1, 2, 3, 4)).containsExactly(nodes(1, 2, 3, 4));
    assertThat(settled(1, 2, 3, 4)).containsExactly(nodes(2, 3, 4));
  }

  @Test
  void voterChangesPreserveInSyncMajority() {
    lead(nodes(1, 2), brokers(3));

    assertThat(settled(1, 3)).containsExactly(nodes(1, 2, 3));

    lead(nodes(1, 2, 3), brokers(5));
    assertThat(settled(1, 4)).isEmpty();
  }
}
