package io.dure.group;

import io.dure.codec.Blob;
import io.dure.group.classic.GroupPhase;
import io.dure.group.classic.Member;
import io.dure.group.streams.StreamsGroup;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles DescribeGroups, ListGroups and DeleteGroups. */
final class GroupAdminRules {
  private static final String CLASSIC_TYPE = "classic";

  private final GroupTable table;
  private final ShareBridge shares;
  private final StreamsGroups streams;

  GroupAdminRules(GroupTable table, ShareBridge shares, StreamsGroups streams) {
    this.streams = streams;
    this.table = table;
    this.shares = shares;
  }

  void describe(long ticket, GroupCommand.Describe describe, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(describe.groupId());
    decision.reply(
        ticket,
        found
            .filter(g -> g.roster().isEmpty())
            .map(GroupAdminRules::described)
            .orElse(
                new GroupResponse.Described(
                    WireError.GROUP_ID_NOT_FOUND,
                    found.isEmpty()
                        ? "Group " + describe.groupId() + " not found."
                        : "Group " + describe.groupId() + " is not a classic group.",
                    "Dead",
                    "",
                    "",
                    List.of())));
  }

  /**
   * Describes a classic group. As in Kafka, member metadata is included only for a stable group,
   * because no protocol is selected before that.
   */
  private static GroupResponse.Described described(Group group) {
    boolean settled = group.phase() instanceof GroupPhase.Stable;
    String protocol = settled ? group.protocol().orElse("") : "";
    var members = new ArrayList<GroupResponse.DescribedMember>();
    for (Member m : group.members()) {
      members.add(
          new GroupResponse.DescribedMember(
              m.id(),
              m.instanceId(),
              m.clientId(),
              m.clientHost(),
              settled ? m.metadataFor(protocol) : Blob.EMPTY,
              m.assignment()));
    }
    return new GroupResponse.Described(
        WireError.NONE, "", group.phase().wireName(), group.protocolType(), protocol, members);
  }

  void list(long ticket, GroupCommand.ListGroups list, GroupDecisionBuilder decision) {
    var states =
        list.states().stream()
            .map(s -> s.strip().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    var types =
        list.types().stream().map(s -> s.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    decision.reply(
        ticket,
        new GroupResponse.Listed(
            Stream.concat(table.all().stream().map(this::listed), shares.list().stream())
                .filter(g -> types.isEmpty() || types.contains(g.type()))
                .filter(
                    g -> states.isEmpty() || states.contains(g.state().toLowerCase(Locale.ROOT)))
                .toList()));
  }

  private GroupResponse.ListedGroup listed(Group group) {
    return group
        .roster()
        .map(g ->
            new GroupResponse.ListedGroup(
                g.id(),
                g.type(),
                g instanceof StreamsGroup it ? streams.stateOf(it) : g.stateName(),
                g.type()))
        .orElseGet(() ->
            new GroupResponse.ListedGroup(
                group.id(), group.protocolType(), group.phase().wireName(), CLASSIC_TYPE));
  }

  void delete(long ticket, GroupCommand.DeleteGroup delete, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(delete.groupId());
    if (found.isEmpty() || !found.get().isEmpty()) {
      WireError error = found.isEmpty() ? WireError.GROUP_ID_NOT_FOUND : WireError.NON_EMPTY_GROUP;
      decision.reply(ticket, new GroupResponse.Deleted(error));
      return;
    }
    deleteGroup(found.get(), decision);
    decision.reply(ticket, new GroupResponse.Deleted(WireError.NONE));
  }

  static void deleteGroup(Group group, GroupDecisionBuilder decision) {
    var records = new ArrayList<GroupRecord>();
    group
        .offsets()
        .forEachPartition(
            (topic, partition, _) -> records.add(group.offsets().tombstone(topic, partition)));
    group
        .consumer()
        .ifPresent(g -> g.tombstones().forEach(r -> records.add(new GroupRecord.OfConsumer(r))));
    group
        .streams()
        .ifPresent(g -> g.tombstones().forEach(r -> records.add(new GroupRecord.OfStreams(r))));
    if (group.roster().isEmpty()) {
      records.add(new GroupRecord.GroupForgotten(group.id()));
    }
    records.forEach(decision::store);
  }
}
