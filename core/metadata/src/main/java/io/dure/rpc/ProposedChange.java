package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.metadata.team.TeamChange;
import io.dure.security.Acl;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A change whose consequences {@link PreviewChanges} determines. Other requests make it. In
 * settings, an empty value removes an override.
 */
public sealed interface ProposedChange {
  @Id(1)
  record CreateTopic(String topic) implements ProposedChange {}

  /**
   * @param isPurged whether the topic is erased at once
   */
  @Id(2)
  record DeleteTopic(String topic, boolean isPurged) implements ProposedChange {}

  @Id(3)
  record AddPartitions(String topic, int total) implements ProposedChange {}

  /**
   * @param offsets the first offset to keep, by partition
   */
  @Id(4)
  record TruncateTopic(String topic, Map<Integer, Long> offsets) implements ProposedChange {}

  /**
   * @param replicas the new number of replicas, by partition
   */
  @Id(16)
  record ReassignTopic(String topic, Map<Integer, Integer> replicas) implements ProposedChange {}

  @Id(5)
  record ConfigureTopic(String topic, Map<String, Optional<String>> settings)
      implements ProposedChange {}

  /**
   * @param broker empty for all brokers
   */
  @Id(6)
  record ConfigureBrokers(Optional<Integer> broker, Map<String, Optional<String>> settings)
      implements ProposedChange {}

  @Id(7)
  record ConfigureGroup(String group, Map<String, Optional<String>> settings)
      implements ProposedChange {}

  /**
   * Deletes a group of any type.
   *
   * @param topics if there are any, only the group's state in these topics is deleted
   */
  @Id(8)
  record DeleteGroup(String group, List<String> topics) implements ProposedChange {}

  @Id(9)
  record AddAcl(Acl acl) implements ProposedChange {}

  @Id(10)
  record RemoveAcl(Acl acl) implements ProposedChange {}

  /** Deletes a user's password, role and ACLs. */
  @Id(11)
  record DeleteUser(String user) implements ProposedChange {}

  /** Replaces a password without an overlap. */
  @Id(12)
  record ReplacePassword(String user) implements ProposedChange {}

  /** Gives a new user its password. */
  @Id(15)
  record CreateUser(String user) implements ProposedChange {}

  @Id(13)
  record AlterTeam(TeamChange change) implements ProposedChange {}

  /** Deletes a subject or one of its versions. */
  @Id(14)
  record DeleteSchema(String subject, boolean isPermanent) implements ProposedChange {}
}
