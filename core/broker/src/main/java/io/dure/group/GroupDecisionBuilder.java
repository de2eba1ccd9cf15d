package io.dure.group;

import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import io.dure.group.classic.GroupPhase;
import io.dure.group.classic.Member;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.consumer.RecordSink;
import java.util.ArrayList;
import java.util.List;

/** Collects the records and replies of one {@link Decision}. */
public final class GroupDecisionBuilder {
  private final GroupTable table;
  private final Moment at;
  private final List<GroupRecord> records = new ArrayList<>();
  private final List<Decision.Reply<GroupResponse>> replies = new ArrayList<>();

  GroupDecisionBuilder(GroupTable table, Moment at) {
    this.table = table;
    this.at = at;
  }

  public long nowMs() {
    return at.nowMs();
  }

  public long wallMs() {
    return at.wallMs();
  }

  /**
   * Adds a record to the decision and applies it immediately, so that the rest of the decision sees
   * its effect.
   */
  public void store(GroupRecord record) {
    records.add(record);
    table.apply(record);
  }

  /** Returns the sink to which a KIP-848 group writes its records. */
  RecordSink journal() {
    return new RecordSink() {
      @Override
      public void store(ConsumerRecord record) {
        GroupDecisionBuilder.this.store(new GroupRecord.OfConsumer(record));
      }

      @Override
      public long nowMs() {
        return at.nowMs();
      }

      @Override
      public long wallMs() {
        return at.wallMs();
      }

      @Override
      public void scheduleCheck(ConsumerGroup group, long atMs) {
        table.arm(group.id(), atMs);
      }
    };
  }

  public void reply(long ticket, GroupResponse response) {
    replies.add(new Decision.Reply<>(ticket, response));
  }

  public void enter(Group group, GroupPhase groupPhase, long endsMs) {
    group.enter(groupPhase);
    table.arm(group, endsMs);
  }

  /** Sets the member's deadline for its next request to {@code withinMs} from now. */
  public void expect(Group group, Member member, long withinMs) {
    member.setDeadline(at.nowMs() + withinMs);
    table.arm(group, member.deadlineMs());
  }

  public void expectPending(Group group, String memberId, long withinMs) {
    group.expectJoinOf(memberId, at.nowMs() + withinMs);
    table.arm(group, at.nowMs() + withinMs);
  }

  Decision<GroupRecord, GroupResponse, Void> done() {
    return new Decision<>(records, replies, List.of());
  }
}
