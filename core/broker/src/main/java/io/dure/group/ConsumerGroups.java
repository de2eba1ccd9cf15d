package io.dure.group;

import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.GroupEnvironment;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.Heartbeats;
import io.dure.group.consumer.MemberRemovals;
import io.dure.group.consumer.TargetAssignments;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/**
 * Handles the commands for KIP-848 groups: finds or creates the group, upgrades a classic group
 * when a KIP-848 member joins it, and applies the rules in {@code group.consumer}.
 */
final class ConsumerGroups {
  private final GroupTable table;
  private final GroupSettings settings;
  private final GroupClusterView groupClusterView;
  private final Conversion conversion;

  ConsumerGroups(
      GroupTable table,
      GroupSettings settings,
      GroupClusterView groupClusterView,
      Conversion conversion) {
    this.table = table;
    this.settings = settings;
    this.groupClusterView = groupClusterView;
    this.conversion = conversion;
  }

  void heartbeat(
      long ticket, GroupCommand.ConsumerHeartbeat command, GroupDecisionBuilder decision) {
    decision.reply(ticket, new GroupResponse.ConsumerHeartbeatAccepted(answer(command, decision)));
  }

  private HeartbeatResponse answer(
      GroupCommand.ConsumerHeartbeat command, GroupDecisionBuilder decision) {
    String groupId = command.groupId();
    GroupEnvironment environment = groupClusterView.environment(groupId);
    Optional<HeartbeatResponse> malformed =
        Heartbeats.malformed(
            command.heartbeatRequest(), environment.settings(), settings.maxSubscriptionBytes());
    if (malformed.isPresent()) {
      return malformed.get();
    }
    if (!table.admission().admitHeartbeat(command.heartbeatRequest(), environment.topics())) {
      return HeartbeatResponse.rejected(WireError.POLICY_VIOLATION, GroupAdmission.NO_MEMORY);
    }
    Optional<Group> known = table.find(groupId);
    if (command.heartbeatRequest().joins() && known.flatMap(Group::streams).isEmpty()) {
      Optional<HeartbeatResponse> rejection = prepareForJoin(known, environment, decision);
      if (rejection.isPresent()) {
        return rejection.get();
      }
    } else if (known.flatMap(Group::consumer).isEmpty()) {
      return HeartbeatResponse.rejected(
          WireError.GROUP_ID_NOT_FOUND,
          known.isPresent()
              ? "Group " + groupId + " is not a consumer group."
              : (command.heartbeatRequest().memberEpoch() > 0 ? "Consumer group " : "Group ")
                  + groupId
                  + " not found.");
    }
    Optional<ConsumerGroup> existing = table.find(groupId).flatMap(Group::consumer);
    ConsumerGroup group =
        existing.orElseGet(() -> table.getOrCreate(groupId, decision.wallMs()).adopt());
    HeartbeatResponse response =
        Heartbeats.handle(group, command.heartbeatRequest(), environment, decision.journal());
    table.find(groupId).ifPresent(table::dropIfUnused);
    conversion.maybeDowngrade(groupId, decision);
    return response;
  }

  /**
   * Prepares the group for a joining KIP-848 member: checks the group limit and upgrades a classic
   * group. Returns the error response if the member cannot join.
   */
  private Optional<HeartbeatResponse> prepareForJoin(
      Optional<Group> known, GroupEnvironment environment, GroupDecisionBuilder decision) {
    if (known.isEmpty()) {
      return table.size() < settings.maxGroups()
          ? Optional.empty()
          : Optional.of(
              HeartbeatResponse.rejected(
                  WireError.POLICY_VIOLATION, GroupAdmission.tooMany(settings.maxGroups())));
    }
    Group group = known.get();
    if (group.consumer().isPresent()) {
      return Optional.empty();
    }
    return conversion.upgrade(group, environment, decision);
  }

  void describe(
      long ticket, GroupCommand.ConsumerDescribe describe, GroupDecisionBuilder decision) {
    Optional<Group> known = table.find(describe.groupId());
    Optional<ConsumerGroup> found = known.flatMap(Group::consumer);
    decision.reply(
        ticket,
        found
            .map(group ->
                GroupResponse.ConsumerDescribed.of(
                    group,
                    TargetAssignments.assignorName(
                        group, groupClusterView.environment(group.id()).settings()),
                    groupClusterView.topics()))
            .orElse(
                GroupResponse.ConsumerDescribed.rejected(
                    WireError.GROUP_ID_NOT_FOUND,
                    known.isEmpty()
                        ? "Group " + describe.groupId() + " not found."
                        : "Group " + describe.groupId() + " is not a consumer group.")));
  }

  /** Removes the members whose session has expired or that have not revoked partitions in time. */
  void onTime(ConsumerGroup group, GroupDecisionBuilder decision) {
    GroupEnvironment environment = groupClusterView.environment(group.id());
    List<ConsumerMember> overdue = group.overdue(decision.nowMs());
    if (!overdue.isEmpty()) {
      MemberRemovals.remove(group, overdue, environment, decision.journal());
    }
    MemberRemovals.onTime(group, environment, decision.journal());
    conversion.maybeDowngrade(group.id(), decision);
  }

  /** Queues all groups for a refresh against the new cluster image. */
  void onTopics() {
    for (Group group : table.all()) {
      if (group.consumer().filter(g -> !g.isEmpty()).isPresent()) {
        groupClusterView.refresh().add(group.id());
      }
    }
  }

  /** Runs a bounded amount of the queued work. */
  void refreshTopics(GroupDecisionBuilder decision) {
    groupClusterView
        .refresh()
        .runTurn(
            decision.nowMs(),
            id ->
                table
                    .find(id)
                    .flatMap(Group::consumer)
                    .ifPresent(g ->
                        TargetAssignments.onTopics(
                            g, groupClusterView.environment(id), decision.journal())));
  }

  void onResume(GroupDecisionBuilder decision) {
    for (Group group : table.all()) {
      if (group.consumer().isPresent()) {
        conversion.finish(group, decision);
      }
      table
          .find(group.id())
          .flatMap(Group::consumer)
          .ifPresent(g ->
              MemberRemovals.onResume(g, groupClusterView.environment(g.id()), decision.journal()));
      conversion.maybeDowngrade(group.id(), decision);
    }
  }
}
