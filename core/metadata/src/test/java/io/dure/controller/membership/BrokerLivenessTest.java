package io.dure.controller.membership;

import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.config.Feature;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.MetadataRecord;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests broker liveness and the registration of processes under a broker ID. */
class BrokerLivenessTest {
  private final TestCluster cluster = TestCluster.of(3);

  @Test
  void clusterIsFormedOnceAndIncarnationIsRegistrationOffset() {
    assertThat(cluster.image.clusterId()).contains(TestCluster.CLUSTER_ID);
    assertThat(cluster.log.getFirst())
        .isEqualTo(new MetadataRecord.ClusterFormed(TestCluster.CLUSTER_ID));
    for (int broker = 1; broker <= 3; broker++) {
      long offset = cluster.incarnation(broker).value();
      assertThat(cluster.log.get((int) offset)).isInstanceOf(MetadataRecord.BrokerRegistered.class);
    }
    int before = cluster.log.size();
    cluster.takeOver(2);
    assertThat(cluster.log).hasSize(before);
  }

  @Test
  void registrationIsIdempotent() {
    int before = cluster.log.size();

    cluster.registerAs(2, cluster.processes.get(node(2)));

    assertThat(cluster.log).hasSize(before);
  }

  @Test
  void unresponsiveBrokerIsFencedOnceAndUnfencedOnHeartbeat() {
    cluster.advanceTime(700, 3);
    assertThat(cluster.image.isLive(node(2))).isTrue();
    cluster.advanceTime(2_000, 3);

    assertThat(cluster.image.isLive(node(1))).isTrue();
    assertThat(cluster.image.isLive(node(2))).isFalse();
    assertThat(cluster.image.isLive(node(3))).isTrue();
    assertThat(cluster.log)
        .containsOnlyOnce(new MetadataRecord.BrokerFenced(node(2), cluster.incarnation(2)));
    assertThat(cluster.silences).containsExactly(new ControllerEffect.BrokerSilent(node(2), 800));

    cluster.heartbeat(2);
    assertThat(cluster.image.isLive(node(2))).isTrue();
  }

  @Test
  void repeatedFalseFencingIncreasesTimeout() {
    for (int i = 0; i < 2; i++) {
      cluster.advanceTime(2_000, 3);
      assertThat(cluster.image.isLive(node(2))).isFalse();
      cluster.heartbeat(2);
    }

    cluster.advanceTime(1_500, 3);
    assertThat(cluster.image.isLive(node(2))).isTrue();
    cluster.advanceTime(200, 3);
    assertThat(cluster.image.isLive(node(2))).isFalse();
  }

  @Test
  void lateHeartbeatIncreasesTimeout() {
    cluster.advanceTime(700, 3);
    cluster.heartbeat(2);

    cluster.advanceTime(1_500, 3);
    assertThat(cluster.image.isLive(node(2))).isTrue();
    cluster.advanceTime(200, 3);
    assertThat(cluster.image.isLive(node(2))).isFalse();
  }

  @Test
  void disconnectedBrokerIsFencedImmediately() {
    cluster.disconnect(2);

    assertThat(cluster.image.isLive(node(2))).isFalse();
    assertThat(cluster.silences).isEmpty();
  }

  @Test
  void controllerNeverFencesItself() {
    cluster.disconnect(1);
    cluster.advanceTime(5_000, 2, 3);

    assertThat(cluster.image.isLive(node(1))).isTrue();
  }

  @Test
  void newControllerGivesAllBrokersFullTimeout() {
    cluster.nowMs += 60_000;
    cluster.takeOver(2);

    cluster.advanceTime(700);
    assertThat(cluster.image.isLive(node(3))).isTrue();
    cluster.advanceTime(200);
    assertThat(cluster.image.isLive(node(3))).isFalse();
  }

  @Test
  void controllerPauseDoesNotFenceBrokers() {
    cluster.advanceTime(200, 2, 3);
    cluster.nowMs += 30_000;

    cluster.step(new ControllerEvent.Tick(cluster.nowMs));

    assertThat(cluster.image.isLive(node(2))).isTrue();
    assertThat(cluster.image.isLive(node(3))).isTrue();
  }

  @Test
  void controllerPauseDoesNotIncreaseTimeout() {
    cluster.advanceTime(200, 2, 3);
    cluster.nowMs += 900;
    cluster.heartbeat(2); // An event loop reads its sockets before it runs its timers.
    cluster.step(new ControllerEvent.Tick(cluster.nowMs));

    cluster.advanceTime(900, 3);

    assertThat(cluster.image.isLive(node(2))).isFalse();
  }

  @Test
  void restartedBrokerGetsNewIncarnation() {
    Incarnation former = cluster.incarnation(2);
    cluster.disconnect(2);

    cluster.register(2);

    assertThat(cluster.incarnation(2).value()).isGreaterThan(former.value());
    assertThat(cluster.image.isLive(node(2))).isTrue();
  }

  @Test
  void restartedBrokerGetsItsNewAddress() {
    var moved = new Endpoint("elsewhere", 9092);
    cluster.disconnect(2);

    cluster.step(
        new ControllerEvent.RegistrationRequested(
            node(2), new UUID(9, 9), moved, Optional.empty(), Feature.supported(), false, false));

    assertThat(cluster.image.broker(node(2)).orElseThrow().endpoint()).isEqualTo(moved);
  }

  @Test
  void duplicateBrokerIdIsRejectedWithReason() {
    Incarnation former = cluster.incarnation(2);
    cluster.registerAs(2, new UUID(9, 9));

    assertThat(cluster.incarnation(2)).isEqualTo(former);
    assertThat(cluster.rejections).hasSize(1);
    assertThat(cluster.rejections.getFirst().reason())
        .contains("broker ID 2")
        .contains("127.0.0.1:9094");

    cluster.advanceTime(1_000, 3);
    cluster.registerAs(2, new UUID(9, 9));
    assertThat(cluster.incarnation(2)).isNotEqualTo(former);
  }

  @Test
  void brokerWithUnsupportedFeatureLevelIsRejectedWithReason() {
    int before = cluster.log.size();

    cluster.registerAs(4, new UUID(4, 4), TestCluster.featuresWithout("group.version"));

    assertThat(cluster.log).hasSize(before);
    assertThat(cluster.rejections.getFirst().reason())
        .contains("level 1 of group.version", "broker 4 at 127.0.0.1:9096", "release");
  }

  @Test
  void lateRegistrationOfTerminatedProcessIsRejected() {
    UUID former = cluster.processes.get(node(2));
    cluster.disconnect(2);
    cluster.register(2);
    Incarnation current = cluster.incarnation(2);
    cluster.disconnect(2);

    cluster.registerAs(2, former);

    assertThat(cluster.incarnation(2)).isEqualTo(current);
    assertThat(cluster.rejections).hasSize(1);
  }

  @Test
  void processReplacedByLateRequestIsRegisteredAgainOnRetry() {
    UUID running = cluster.processes.get(node(2));
    UUID ended = new UUID(9, 9);
    cluster.disconnect(2);
    cluster.registerAs(2, ended);
    cluster.registerAs(2, running);
    assertThat(cluster.image.broker(node(2)).orElseThrow().process()).isEqualTo(ended);

    cluster.advanceTime(1_000, 3);
    cluster.registerAs(2, running);

    assertThat(cluster.image.broker(node(2)).orElseThrow().process()).isEqualTo(running);
    assertThat(cluster.image.isLive(node(2))).isTrue();
  }

  @Test
  void heartbeatsFromAnotherProcessAreIgnored() {
    for (int i = 0; i < 30; i++) {
      cluster.nowMs += 50;
      cluster.heartbeat(3);
      cluster.step(new ControllerEvent.BrokerContacted(node(2), new UUID(9, 9), cluster.nowMs));
      cluster.step(new ControllerEvent.Tick(cluster.nowMs));
    }

    assertThat(cluster.image.isLive(node(2))).isFalse();
  }

  @Test
  void controllerRegistersItsOwnProcessImmediately() {
    Incarnation former = cluster.incarnation(1);
    cluster.takeOver(1);

    cluster.register(1);

    assertThat(cluster.incarnation(1)).isNotEqualTo(former);
  }

  @Test
  void inactiveControllerRejectsCommands() {
    cluster.step(new ControllerEvent.Deposed());

    assertThat(cluster.execute(new Command.AllocateProducerIds()))
        .isInstanceOf(CommandResult.Rejected.class);
    assertThat(cluster.controller.isActive()).isFalse();
  }

  @Test
  void producerIdBlocksNeverOverlap() {
    assertThat(cluster.execute(new Command.AllocateProducerIds()))
        .isEqualTo(new CommandResult.ProducerIds(0, 1_000));
    assertThat(cluster.execute(new Command.AllocateProducerIds()))
        .isEqualTo(new CommandResult.ProducerIds(1_000, 1_000));
    cluster.takeOver(2);
    assertThat(cluster.execute(new Command.AllocateProducerIds()))
        .isEqualTo(new CommandResult.ProducerIds(2_000, 1_000));
  }
}
