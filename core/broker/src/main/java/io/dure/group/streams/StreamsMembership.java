package io.dure.group.streams;

import static java.util.stream.Collectors.partitioningBy;

import io.dure.group.member.MemberAssignment;
import io.dure.group.member.Membership;
import io.dure.group.member.PartitionSet;
import io.dure.group.member.Reconciliation;
import io.dure.group.streams.TaskKey.Role;
import io.dure.model.ShutdownRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rules of membership with the records of a streams group, and with tasks that change roles.
 *
 * <p>A standby is kept until the previous owner has revoked the active task, and is then replaced
 * without a revocation. Replacing a static member needs no epoch. The successor's target is
 * therefore written first, and a new coordinator starts an epoch if it finds a target without a
 * member.
 *
 * <p>A task is active in at most one member. It is in at most one member of a process, because they
 * share a state directory. It changes its role in one response, so that its stores stay open. A new
 * epoch is written before the change that causes it, so a change is assigned even if a decision is
 * committed only in part.
 */
public final class StreamsMembership extends Membership<TaskKey, StreamsMember> {
  private final StreamsGroup group;
  private final StreamsContext context;

  public StreamsMembership(StreamsGroup group, StreamsContext context) {
    super(group, context.settings(), context.nowMs());
    this.group = group;
    this.context = context;
  }

  /**
   * Changes the role of a task in one response, so that the member keeps the task's stores open. A
   * standby stays until the task is free to become active, and is not revoked then.
   */
  @Override
  protected MemberAssignment<TaskKey> next(
      StreamsMember member, Reconciliation<TaskKey> reconciliation) {
    MemberAssignment<TaskKey> now = member.memberAssignment();
    PartitionSet<TaskKey> target = reconciliation.target();
    PartitionSet<TaskKey> promoted = asStandbys(target).and(now.assigned());
    MemberAssignment<TaskKey> next = reconciliation.withTarget(target.plus(promoted)).next(now);
    if (next.equals(now)) {
      return now;
    }
    PartitionSet<TaskKey> demoted =
        reconciliation.free().apply(asStandbys(next.revoking()).and(target));
    return next.withAssigned(next.assigned().minus(asStandbys(next.assigned())).plus(demoted));
  }

  private static PartitionSet<TaskKey> asStandbys(PartitionSet<TaskKey> tasks) {
    return TaskKey.recast(tasks, Role.ACTIVE, Role.STANDBY);
  }

  /** Takes from a joining member the tasks that another member of the process has. */
  private void dropCollisions(StreamsMember member, String processId) {
    MemberAssignment<TaskKey> now = member.memberAssignment();
    PartitionSet<TaskKey> free = group.freeFor(member.id(), processId, now.held());
    if (!free.equals(now.held())) {
      storeAssignment(
          member.id(),
          new MemberAssignment<>(0, 0, MemberAssignment.Stage.STABLE, free.and(now.assigned())));
    }
  }

  /**
   * Stores the details. A member that joins in another process first loses the tasks that collide
   * there.
   */
  void storeDetails(String memberId, MemberDetails details) {
    group
        .member(memberId)
        .filter(it -> !it.details().processId().equals(details.processId()))
        .ifPresent(it -> dropCollisions(it, details.processId()));
    context.store(new StreamsRecord.OfMember(group.id(), memberId, Optional.of(details)));
  }

  /**
   * Applies the sender's request to shut down to the current members. All threads of its process
   * repeat the request until they have stopped, which must not reach members that join later. They
   * are stored last, so that a repetition completes a decision that was committed only in part.
   */
  void requestShutdown(StreamsMember sender) {
    String process = sender.details().processId();
    var request = new ShutdownRequest(sender.id(), process);
    if (sender
        .details()
        .shutdown()
        .filter(it -> it.process().equals(request.process()))
        .isPresent()) {
      return;
    }
    Map<Boolean, List<StreamsMember>> inProcess =
        group.members().stream()
            .collect(partitioningBy(it -> it.details().processId().equals(process)));
    Stream.concat(
            inProcess.getOrDefault(false, List.of()).stream()
                .filter(it -> it.details().shutdown().isEmpty()),
            inProcess.getOrDefault(true, List.of()).stream())
        .forEach(it -> storeDetails(it.id(), it.details().withShutdown(Optional.of(request))));
  }

  /**
   * Notes a closed connection. A member that must shut down does not leave by itself and needs no
   * tasks, so a restarted instance does not wait for its session.
   */
  public void connectionLost(String memberId, String connection) {
    group.sessions().disconnect(memberId, connection, context.nowMs());
    if (group
        .member(memberId)
        .filter(it -> it.instanceId().isEmpty() && it.details().shutdown().isPresent())
        .isPresent()) {
      group.sessions().endWhenAbsent(memberId);
      scheduleDeadlines();
    }
  }

  @Override
  protected void storeSuccessor(String memberId, StreamsMember former) {
    storeDetails(memberId, former.detailsFor(memberId));
  }

  @Override
  protected void storeTarget(String memberId, PartitionSet<TaskKey> target) {
    context.store(new StreamsRecord.OfTarget(group.id(), memberId, Optional.of(target)));
  }

  @Override
  protected void storeAssignment(String memberId, MemberAssignment<TaskKey> assignment) {
    context.store(new StreamsRecord.OfAssignment(group.id(), memberId, Optional.of(assignment)));
  }

  @Override
  public void forget(String memberId) {
    group.tombstonesOf(memberId).forEach(context::store);
  }

  @Override
  protected void scheduleCheck(long atMs) {
    context.checks().accept(atMs);
  }
}
