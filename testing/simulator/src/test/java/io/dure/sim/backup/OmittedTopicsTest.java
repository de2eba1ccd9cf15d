package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.backup.format.Keys;
import io.dure.base.NodeId;
import io.dure.model.RestoreOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restore points continue without a topic that has an unavailable partition. */
@Tag("slow")
class OmittedTopicsTest {
  private final ScriptedCluster site = ScriptedCluster.of(3);
  private final NodeId failing = site.node(1);

  private StoredPoint createAndFail(NodeId... replicas) {
    site.create("offline", replicas);
    site.configure("offline", "min.insync.replicas", "2");
    site.create("online", site.node(0));
    site.produce("offline", "k=0");
    StoredPoint complete = site.point();
    site.cluster.stop(failing);
    site.cluster.runForMs(1_000);
    site.produce("online", "k=1");
    return complete;
  }

  @Test
  void pointNamesTheTopicWithoutALeaderAndTheLastPointThatHasIt() {
    StoredPoint complete = createAndFail(failing);

    StoredPoint point = site.point();

    assertThat(ScriptedCluster.valuesIn(point, "online")).containsExactly("1");
    assertThat(point.topic("offline")).isEmpty();
    assertThat(point.point().notices())
        .singleElement()
        .asString()
        .contains("offline", complete.point().name());
  }

  @Test
  void restoreOfIncompletePointMustExcludeTheOmittedTopic() {
    StoredPoint complete = createAndFail(failing);
    StoredPoint point = site.point();
    ScriptedCluster target = new ScriptedCluster(2, 1, site.store.objects()).start();

    assertThatThrownBy(() -> target.restore(point, RestoreOptions.CLUSTER))
        .hasMessageContainingAll("is incomplete", "offline", complete.point().name());
    assertThat(target.image().backup().restore()).isEmpty();

    target.restore(point, RestoreOptions.CLUSTER.excluding(List.of("offline")));
    target.awaitRestore();
    assertThat(ScriptedCluster.valuesIn(target.point(), "online")).containsExactly("1");
  }

  @Test
  void topicWhoseLeaderLacksAMajorityIsOmitted() {
    createAndFail(site.node(2), failing);

    assertThat(site.point().topic("offline")).isEmpty();
  }

  @Test
  void lastPointWithTheTopicExpiresOnlyAfterItsReturn() {
    StoredPoint complete = createAndFail(failing);
    for (int i = 0; i < 3; i++) {
      site.cluster.runForMs(ScriptedCluster.RETENTION_MS + 100);
      site.point();
    }
    assertThat(complete.exists()).isTrue();
    assertThat(ScriptedCluster.valuesIn(complete, "offline")).containsExactly("0");

    site.cluster.start(failing);
    site.produce("offline", "k=2");
    site.point();

    assertThat(ScriptedCluster.valuesIn(site.point(), "offline")).containsExactly("0", "2");
    assertThat(complete.exists()).as("the topic may have returned without its records").isTrue();

    site.cluster.runForMs(ScriptedCluster.RETENTION_MS + 100);
    site.point();
    assertThat(complete.exists()).isFalse();
  }

  @Test
  void pointWaitsForAShortOutage() {
    createAndFail(failing);
    long requestedMs = site.requestPoint();
    site.cluster.runForMs(1_000);
    site.cluster.start(failing);

    site.awaitPoint(requestedMs);

    assertThat(site.points()).allMatch(it -> site.read(it).point().notices().isEmpty());
  }

  @Test
  void emptyListingDoesNotReleaseTheLastPointWithTheTopic() {
    StoredPoint complete = createAndFail(failing);
    site.point();
    site.cluster.start(failing);
    site.produce("offline", "k=2");
    Map<String, byte[]> objects = site.store.objects().objects;
    Map<String, byte[]> points = new HashMap<>(objects);
    points.keySet().removeIf(it -> !it.contains(Keys.POINTS));

    objects.keySet().removeAll(points.keySet());
    site.point();
    objects.putAll(points);
    site.point();

    assertThat(complete.exists()).isTrue();
  }
}
