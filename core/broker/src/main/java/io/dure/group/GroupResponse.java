package io.dure.group;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.Topics;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.StreamsResponse;
import io.dure.model.GroupUse;
import io.dure.rpc.MirrorRequest;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A shard's response to a {@link GroupCommand}. Lists are in request order. */
public sealed interface GroupResponse {

  /**
   * @param generation -1 on error
   * @param members all members with their metadata; sent only to the leader, which computes the
   *     assignment
   * @param skipAssignment whether the leader can skip the assignment because its last one is still
   *     valid
   */
  record Joined(
      WireError error,
      String memberId,
      int generation,
      Optional<String> protocolType,
      Optional<String> protocol,
      String leader,
      boolean skipAssignment,
      List<JoinedMember> members)
      implements GroupResponse {
    public Joined {
      members = List.copyOf(members);
    }

    public static Joined rejected(WireError error, String memberId) {
      return new Joined(
          error, memberId, -1, Optional.empty(), Optional.empty(), "", false, List.of());
    }
  }

  record JoinedMember(String memberId, Optional<String> instanceId, Blob metadata) {}

  record Synced(
      WireError error, Optional<String> protocolType, Optional<String> protocol, Blob assignment)
      implements GroupResponse {
    public static Synced rejected(WireError error) {
      return new Synced(error, Optional.empty(), Optional.empty(), Blob.EMPTY);
    }
  }

  record HeartbeatAccepted(WireError error) implements GroupResponse {}

  /** {@code members} is empty if the whole request is rejected. */
  record Left(WireError error, List<LeftMember> members) implements GroupResponse {
    public Left {
      members = List.copyOf(members);
    }
  }

  record LeftMember(MemberRef member, WireError error) {}

  record Committed(List<WireError> errors) implements GroupResponse {
    public Committed {
      errors = List.copyOf(errors);
    }
  }

  /**
   * The result of copying offsets from the source of a mirror.
   *
   * @param message the reason why the group's offsets differ from the request, with the remedy. It
   *     comes without an error if later offsets were committed in this cluster
   */
  record Copied(WireError error, Optional<String> message) implements GroupResponse {}

  record Used(GroupUse use) implements GroupResponse {}

  record LocalOffsets(List<MirrorRequest.LocalGroup> groups) implements GroupResponse {}

  /** {@code offsets} is empty if the whole request is rejected. */
  record Fetched(WireError error, List<FetchedOffset> offsets) implements GroupResponse {
    public Fetched {
      offsets = List.copyOf(offsets);
    }
  }

  /**
   * {@code offset} is empty if the error is UNSTABLE_OFFSET_COMMIT, or if there is no error and no
   * offset was committed.
   */
  record FetchedOffset(OffsetKey key, WireError error, Optional<StoredOffset> offset) {}

  /** {@code errors} is empty if the whole request is rejected. */
  record OffsetsDeleted(WireError error, List<WireError> errors) implements GroupResponse {
    public OffsetsDeleted {
      errors = List.copyOf(errors);
    }
  }

  record ConsumerHeartbeatAccepted(HeartbeatResponse response) implements GroupResponse {}

  /** {@code topicNames} omits deleted topics. */
  record ConsumerDescribed(
      WireError error,
      String reason,
      String state,
      int epoch,
      int targetEpoch,
      String assignor,
      List<ConsumerMember> members,
      Map<String, PartitionSet<TopicId>> targets,
      Map<TopicId, String> topicNames)
      implements GroupResponse {
    public ConsumerDescribed {
      members = List.copyOf(members);
      targets = Map.copyOf(targets);
      topicNames = Map.copyOf(topicNames);
    }

    static ConsumerDescribed rejected(WireError error, String reason) {
      return new ConsumerDescribed(error, reason, "", 0, 0, "", List.of(), Map.of(), Map.of());
    }

    static ConsumerDescribed of(ConsumerGroup group, String assignor, Topics topics) {
      var targets = new HashMap<String, PartitionSet<TopicId>>();
      var names = new HashMap<TopicId, String>();
      for (ConsumerMember member : group.members()) {
        PartitionSet<TopicId> target = group.targetOf(member.id());
        targets.put(member.id(), target);
        for (PartitionSet<TopicId> partitions : List.of(target, member.memberAssignment().held())) {
          partitions.keys().forEach(t -> topics.nameOf(t).ifPresent(n -> names.put(t, n)));
        }
      }
      return new ConsumerDescribed(
          WireError.NONE,
          "",
          group.stateName(),
          group.epoch(),
          group.targetEpoch(),
          assignor,
          List.copyOf(group.members()),
          targets,
          names);
    }
  }

  /** If the error is GROUP_ID_NOT_FOUND, the state is "Dead". */
  record Described(
      WireError error,
      String reason,
      String state,
      String protocolType,
      String protocol,
      List<DescribedMember> members)
      implements GroupResponse {
    public Described {
      members = List.copyOf(members);
    }
  }

  record DescribedMember(
      String memberId,
      Optional<String> instanceId,
      String clientId,
      String clientHost,
      Blob metadata,
      Blob assignment) {}

  record Listed(List<ListedGroup> groups) implements GroupResponse {
    public Listed {
      groups = List.copyOf(groups);
    }
  }

  record ListedGroup(String groupId, String protocolType, String state, String type) {}

  record OfStreams(StreamsResponse.Heartbeat response) implements GroupResponse {}

  record StreamsDescribed(StreamsResponse.Description description) implements GroupResponse {}

  record OfShare<R>(R response) implements GroupResponse {}

  record Deleted(WireError error) implements GroupResponse {}

  /** The response to {@link GroupCommand.ConnectionLost}, regardless of the outcome. */
  record Noted() implements GroupResponse {}

  record Forgotten(int offsets) implements GroupResponse {}
}
