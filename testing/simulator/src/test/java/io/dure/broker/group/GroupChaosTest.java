package io.dure.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.codec.Blob;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReaders;
import io.dure.group.Protocol;
import io.dure.sim.Seeds;
import io.dure.sim.SimNode;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs group coordinators on simulated nodes that crash, freeze, lose power and lose their
 * connections. Verifies that no acknowledged offset is lost and that groups recover after all
 * faults have ended.
 */
class GroupChaosTest {
  private static final int GROUPS = 4;
  private static final int STEPS = 300;

  /**
   * The last offset sent and the last offset acknowledged for a group's only partition. Each commit
   * has a larger offset than the previous one.
   */
  private static final class Progress {
    long sent;
    long acknowledged;
  }

  private final Map<String, Progress> groups = new HashMap<>();
  private int commits;

  static LongStream seeds() {
    return Seeds.fromProperties(12);
  }

  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void acknowledgedOffsetsSurviveCoordinatorFailures(long seed) {
    var cluster = new GroupCluster(seed);

    for (int step = 0; step < STEPS; step++) {
      cluster.injectRandomFault();
      commit(cluster, "g" + cluster.rng().below(GROUPS));
      cluster.runForMs(cluster.rng().below(60));
    }
    cluster.heal();

    assertThat(commits).as("acknowledged commits").isPositive();
    groups.forEach((group, progress) ->
        assertThat(committed(cluster, group))
            .as(group)
            .isBetween(progress.acknowledged, progress.sent));
    assertThat(joined(cluster).error()).isEqualTo(WireError.NONE);
  }

  /** Sends the next offset to every node that considers itself the coordinator. */
  private void commit(GroupCluster cluster, String group) {
    Progress progress = groups.computeIfAbsent(group, _ -> new Progress());
    long offset = ++progress.sent;
    var key = new OffsetKey("t", TopicId.ZERO, 0);
    var command =
        new GroupCommand.CommitOffsets(
            group,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new OffsetToCommit(key, offset, -1, "")));
    for (SimNode sim : cluster.coordinators(group)) {
      cluster
          .at(sim)
          .submit(
              group,
              command,
              sim.loop(),
              coordinatorReply -> {
                if (coordinatorReply
                        instanceof CoordinatorReply.Answered<GroupResponse.Committed>(var response)
                    && response.errors().getFirst() == WireError.NONE) {
                  progress.acknowledged = Math.max(progress.acknowledged, offset);
                  commits++;
                }
              });
    }
  }

  private long committed(GroupCluster cluster, String group) {
    return cluster
        .submit(group, new GroupCommand.FetchAllOffsets(group, OffsetReaders.NON_MEMBER))
        .offsets()
        .stream()
        .map(GroupResponse.FetchedOffset::offset)
        .flatMap(Optional::stream)
        .mapToLong(o -> o.offset())
        .findFirst()
        .orElse(0);
  }

  private GroupResponse.Joined joined(GroupCluster cluster) {
    return cluster.submit(
        "healed",
        new GroupCommand.Join(
            "healed",
            MemberRef.dynamic(""),
            "id",
            "client",
            "/host",
            10_000,
            10_000,
            "consumer",
            List.of(new Protocol("range", Blob.EMPTY)),
            false,
            true));
  }
}
