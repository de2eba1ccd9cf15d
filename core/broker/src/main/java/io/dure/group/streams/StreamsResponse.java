package io.dure.group.streams;

import io.dure.base.Endpoint;
import io.dure.group.member.MemberRejection;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results of the commands for a streams group. */
public final class StreamsResponse {
  private StreamsResponse() {}

  /** The result of a heartbeat. */
  public sealed interface Heartbeat {}

  /** The result of describing a group. */
  public sealed interface Description {}

  public record Rejected(WireError error, String reason) implements Heartbeat, Description {
    static Rejected of(MemberRejection rejection) {
      return new Rejected(rejection.error(), rejection.message());
    }
  }

  /** The member has left. */
  public record Left(int memberEpoch) implements Heartbeat {}

  /**
   * The member is in the group.
   *
   * @param assignment all tasks that the member may run, or empty if it knows them
   * @param endpoints empty if the member knows them
   * @param missingTopics the internal topics that are to be created on the member's behalf
   */
  public record Accepted(
      int memberEpoch,
      int heartbeatIntervalMs,
      StreamsSettings settings,
      List<Status> statuses,
      Optional<PartitionSet<TaskKey>> assignment,
      int endpointsEpoch,
      Optional<Map<Endpoint, Endpoints.Served>> endpoints,
      List<Topology.InternalTopic> missingTopics)
      implements Heartbeat {}

  public record Described(
      String state,
      int epoch,
      int targetEpoch,
      Topology topology,
      TopologyLayout layout,
      List<DescribedMember> members)
      implements Description {
    public static Described of(StreamsGroup group, ClusterImage image) {
      return new Described(
          group.stateName(image),
          group.epoch(),
          group.targetEpoch(),
          group.topology(),
          group.layout(image),
          group.members().stream()
              .map(
                  it -> new DescribedMember(it, group.targetOf(it.id()), group.localState(it.id())))
              .toList());
    }
  }

  public record DescribedMember(
      StreamsMember member, PartitionSet<TaskKey> target, LocalState state) {}
}
