package io.dure.group;

import static io.dure.group.StreamsShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.group.StreamsShard.StreamThread;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Verifies what a closed connection means for the member of a streams group. */
class StreamsOutageTest {
  private final StreamsShard shard = new StreamsShard();

  private WireError reset() {
    var offset = new GroupCommand.OffsetToCommit(new OffsetKey("t", TopicId.ZERO, 0), 7, 0, "");
    var noMember = new MemberRef("", Optional.empty());
    return shard
        .call(new GroupCommand.CommitOffsets(GROUP, noMember, -1, -1, true, List.of(offset)))
        .errors()
        .getFirst();
  }

  @Test
  void membersKeepTheirTasksInWhateverOrderTheyReturn() {
    List<StreamThread> all = List.of(shard.start("a"), shard.start("b"));
    int epoch = shard.described().epoch();
    all.forEach(StreamThread::disconnect);

    for (StreamThread each : all) {
      shard.advanceTime(20_000);
      each.beat();
      assertThat(each.active()).hasSize(2);
    }

    assertThat(shard.described().epoch()).isEqualTo(epoch);
  }

  @Test
  void resetRemovesMembersOnlyIfAllAreAbsent() {
    StreamThread a = shard.start("a");
    StreamThread b = shard.start("b");
    a.disconnect();
    shard.advanceTime(6_000);
    assertThat(reset()).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    b.disconnect();
    assertThat(reset()).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    shard.advanceTime(6_000);
    assertThat(shard.described().members()).hasSize(2);

    assertThat(reset()).isEqualTo(WireError.NONE);

    assertThat(shard.listed()).containsExactly("streams Empty");
  }

  @Test
  void memberThatHasReconnectedIsNotAbsent() {
    StreamThread a = shard.start("a");
    a.disconnect();
    a.beat();

    shard.call(new GroupCommand.ConnectionLost(GROUP, "a", "an earlier connection"));
    shard.advanceTime(20_000);

    assertThat(reset()).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  @Test
  void memberThatHasShutDownDoesNotDelayItsSuccessor() {
    StreamThread failed = shard.start("failed");
    failed.shutsDown = true;
    failed.beat();
    failed.disconnect();
    StreamThread restarted = shard.thread("restarted").joined();

    shard.advanceTime(6_000);
    restarted.beat();

    assertThat(restarted.active()).hasSize(4);
  }
}
