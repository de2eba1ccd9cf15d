package io.dure.share.host;

import static io.dure.share.host.LeaderFixture.FETCH_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ShareKey;
import io.dure.share.host.LeaderFixture.Member;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A new group skips records only if its latest settings say so. The log begins with two. */
class StartOffsetTest {
  private static final String RESET = "share.auto.offset.reset";

  private final LeaderFixture fixture = new LeaderFixture(200_000);
  private final ShareKey queue = fixture.queue("jobs", false);

  StartOffsetTest() {
    fixture.deleteOffsets(queue);
    append(2);
  }

  private void commitElsewhere(String reset) {
    fixture.cluster.unapplied.add(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group(queue.groupId()), RESET, Optional.of(reset)));
  }

  private void append(int count) {
    fixture.append(queue, count, _ -> "k", 0);
    fixture.loop.advance(1_000);
  }

  private Member startMember() {
    Member member = fixture.start(queue, 10, 1, FETCH_WAIT_MS);
    fixture.loop.advance(1_000);
    return member;
  }

  @Test
  void settingThatTheLeaderHasNotAppliedYetDecides() {
    commitElsewhere("earliest");

    assertThat(startMember().received).containsExactly(0L, 1L);
  }

  @Test
  void outdatedDurationSkipsNoRecords() {
    fixture.configure(queue, RESET, "by_duration:PT1S");
    commitElsewhere("earliest");

    assertThat(startMember().received).containsExactly(0L, 1L);
  }

  @Test
  void recordsThatArriveWithoutAControllerAreDeliveredWhenItReturns() {
    fixture.cluster.controller = Optional.empty();
    Member member = startMember();
    append(1);
    assertThat(member.received).isEmpty();

    fixture.cluster.controller = Optional.of(new NodeId(2));
    append(1);

    assertThat(member.received).containsExactly(2L, 3L);
  }

  @Test
  void groupWhoseOffsetsWereDeletedStartsAtTheNewEnd() {
    startMember().stop();
    append(1);
    fixture.deleteOffsets(queue);

    Member member = startMember();
    append(1);

    assertThat(member.received).containsExactly(3L);
  }

  @Test
  void earliestNeedsNoController() {
    fixture.configure(queue, RESET, "earliest");
    fixture.cluster.controller = Optional.empty();

    assertThat(startMember().received).containsExactly(0L, 1L);
  }
}
