package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Disk;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.LogState;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an idle replica retains few objects. Each additional object costs a broker with 10,000
 * replicas at least 160 kB; {@code ./dev bench compare --what rest} measures the bytes.
 */
class IdleReplicaMemoryTest {
  private static final int PARTITIONS = 12;
  private static final int MAX_FOLLOWER_OBJECTS = 49;
  private static final int MAX_LEADER_OBJECTS = 58;

  private final SimCluster cluster = new SimCluster(7, 3, 1);
  private final SimClient client = new SimClient(cluster);

  @Test
  @Tag("slow")
  void idleReplicaRetainsFewObjectsAndResumes() throws IllegalAccessException {
    cluster.startAll();
    client.awaitServing();
    TopicId topic = client.createTopic("idle", PARTITIONS, 3);
    for (int i = 0; i < PARTITIONS; i++) {
      client.produceUntilCommitted(new PartitionId(topic, i), "before");
    }

    cluster.runForMs(3 * LogState.UNUSED_MS);

    List<ReplicaHost> hosts = hosts(cluster.voters().getFirst(), topic);
    assertThat(hosts).hasSize(PARTITIONS);
    for (ReplicaHost host : hosts) {
      Set<Object> own = reachable(host);
      for (ReplicaHost other : hosts) {
        if (!other.id().equals(host.id())) {
          reachable(other).forEach(own::remove);
        }
      }
      assertThat(own.stream().map(each -> each.getClass().getName()).sorted().toList())
          .hasSizeBetween(20, host.partition().leads() ? MAX_LEADER_OBJECTS : MAX_FOLLOWER_OBJECTS);
    }
    var first = new PartitionId(topic, 0);
    client.produceUntilCommitted(first, "after");
    assertThat(client.values(client.awaitLeader(first), first)).containsExactly("before", "after");
  }

  private List<ReplicaHost> hosts(NodeId node, TopicId topic) {
    return cluster.node(node).replicasByLoop().stream()
        .flatMap(replicas -> replicas.hosts().stream())
        .filter(host -> host.id().topic().equals(topic))
        .toList();
  }

  private static Set<Object> reachable(Object root) throws IllegalAccessException {
    Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
    visit(root, found);
    return found;
  }

  /**
   * Collects reachable objects. Skips state that all replicas share, and follows only the elements
   * of JDK objects.
   */
  private static void visit(Object object, Set<Object> found) throws IllegalAccessException {
    if (object == null
        || object instanceof LoopReplicas
        || object instanceof LoopContext
        || object instanceof Disk
        || !found.add(object)) {
      return;
    }
    Collection<?> elements =
        switch (object) {
          case Collection<?> all -> all;
          case Map<?, ?> map -> map.values();
          case Optional<?> optional -> optional.stream().toList();
          case Object[] array -> Arrays.asList(array);
          default -> List.of();
        };
    for (Object element : elements) {
      visit(element, found);
    }
    if (object.getClass().getPackageName().startsWith("io.dure")) {
      for (Field field : object.getClass().getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
          field.setAccessible(true);
          visit(field.get(object), found);
        }
      }
    }
  }
}
