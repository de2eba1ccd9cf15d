package io.dure.group.classic;

import io.dure.codec.Blob;
import io.dure.group.GroupCommand;
import io.dure.group.GroupRecord;
import io.dure.group.GroupSize;
import io.dure.group.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A member of a classic group, with its pending request. Confined to its shard. */
public final class Member {
  /** The member's request that is awaiting a response. */
  public sealed interface Waiting {
    record Nothing() implements Waiting {}

    record ForJoin(long ticket) implements Waiting {}

    record ForSync(long ticket) implements Waiting {}
  }

  private static final Waiting NOTHING = new Waiting.Nothing();
  private static final int NO_EPOCH = -1;

  private final String id;
  private final Optional<String> instanceId;
  private final String clientId;
  private final String clientHost;
  private int rebalanceTimeoutMs;
  private int sessionTimeoutMs;
  private List<Protocol> protocols;
  private Blob assignment = Blob.EMPTY;
  private Waiting waiting = NOTHING;
  private boolean brandNew;
  private int formerEpoch = NO_EPOCH;
  private long deadlineMs;

  private Member(
      String id,
      Optional<String> instanceId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      List<Protocol> protocols) {
    this.id = id;
    this.instanceId = instanceId;
    this.clientId = clientId;
    this.clientHost = clientHost;
    this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.protocols = List.copyOf(protocols);
  }

  static Member joining(String id, GroupCommand.Join join) {
    var member =
        new Member(
            id,
            join.member().instanceId(),
            join.clientId(),
            join.clientHost(),
            join.rebalanceTimeoutMs(),
            join.sessionTimeoutMs(),
            join.protocols());
    member.brandNew = true;
    return member;
  }

  /**
   * Restores a member from a group record, which contains only the metadata of the selected
   * protocol.
   */
  public static Member restored(GroupRecord.StoredMember stored, Optional<String> protocol) {
    var member =
        new Member(
            stored.memberId(),
            stored.instanceId(),
            stored.clientId(),
            stored.clientHost(),
            stored.rebalanceTimeoutMs(),
            stored.sessionTimeoutMs(),
            List.of(new Protocol(protocol.orElse(""), stored.subscription())));
    member.assignment = stored.assignment();
    return member;
  }

  /**
   * Returns the replacement for this static member, with a new member ID and the same assignment.
   */
  Member replacedBy(String newId, GroupCommand.Join join) {
    Member member = joining(newId, join);
    member.brandNew = false;
    member.assignment = assignment;
    return member;
  }

  /** Returns the estimated heap usage of the member, excluding its assignment. */
  public long sizeBytes() {
    return GroupSize.ofMember(id, instanceId, clientId, clientHost, protocols);
  }

  public List<Protocol> protocols() {
    return protocols;
  }

  void updateFrom(GroupCommand.Join join) {
    protocols = join.protocols();
    rebalanceTimeoutMs = join.rebalanceTimeoutMs();
    sessionTimeoutMs = join.sessionTimeoutMs();
  }

  void waitFor(Waiting what) {
    waiting = what;
  }

  public void stopWaiting() {
    waiting = NOTHING;
  }

  /** Stores the member's last KIP-848 epoch, which it uses as its generation until it rejoins. */
  public void setFormerEpoch(int epoch) {
    formerEpoch = epoch;
  }

  public int formerEpoch() {
    return formerEpoch;
  }

  /** Returns whether the member has not been part of any generation yet. */
  public boolean isNew() {
    return brandNew;
  }

  void settle() {
    brandNew = false;
  }

  public void assign(Blob newAssignment) {
    assignment = newAssignment;
  }

  public void setDeadline(long newDeadlineMs) {
    deadlineMs = newDeadlineMs;
  }

  /**
   * Returns whether the member's deadline has passed. A member that is awaiting a response sends no
   * heartbeats, so it has no deadline unless it is new.
   */
  boolean isOverdue(long nowMs) {
    return canBeOverdue() && nowMs >= deadlineMs;
  }

  boolean canBeOverdue() {
    return brandNew || waiting instanceof Waiting.Nothing;
  }

  public boolean waitsForJoin() {
    return waiting instanceof Waiting.ForJoin;
  }

  boolean isStatic() {
    return instanceId.isPresent();
  }

  boolean offers(List<Protocol> others) {
    return protocols.equals(others);
  }

  /** Returns the member's preferred protocol among the candidates. */
  public Optional<String> vote(Set<String> candidates) {
    return protocols.stream().map(Protocol::name).filter(candidates::contains).findFirst();
  }

  public boolean supports(String protocol) {
    return protocols.stream().anyMatch(p -> p.name().equals(protocol));
  }

  public Blob metadataFor(String protocol) {
    return protocols.stream()
        .filter(p -> p.name().equals(protocol))
        .findFirst()
        .map(Protocol::metadata)
        .orElse(Blob.EMPTY);
  }

  /**
   * Returns the metadata for the given protocol, or for the member's first protocol if it no longer
   * supports the given one.
   */
  public Blob metadataForAny(String protocol) {
    return supports(protocol) ? metadataFor(protocol) : protocols.getFirst().metadata();
  }

  public GroupRecord.StoredMember toStored(String protocol, Blob newAssignment) {
    return new GroupRecord.StoredMember(
        id,
        instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        metadataFor(protocol),
        newAssignment);
  }

  public List<String> protocolNames() {
    var names = new ArrayList<String>();
    protocols.forEach(p -> names.add(p.name()));
    return names;
  }

  public String id() {
    return id;
  }

  public Optional<String> instanceId() {
    return instanceId;
  }

  public String clientId() {
    return clientId;
  }

  public String clientHost() {
    return clientHost;
  }

  public int rebalanceTimeoutMs() {
    return rebalanceTimeoutMs;
  }

  public int sessionTimeoutMs() {
    return sessionTimeoutMs;
  }

  public Blob assignment() {
    return assignment;
  }

  public Waiting waiting() {
    return waiting;
  }

  public long deadlineMs() {
    return deadlineMs;
  }
}
