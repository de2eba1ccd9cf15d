package io.dure.group;

import static io.dure.group.ShareShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.group.share.ShareCommand;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IsolatedMembersTest {
  private static final long ISOLATION_MS = 10_000;
  private static final Map<String, Long> CLAIM = Map.of("a", ISOLATION_MS);

  private final ShareShard shard = new ShareShard();
  private final TopicId topic = shard.createTopic("foo", 2);
  private long sequence;

  IsolatedMembersTest() {
    shard.heartbeat("a", 0, "foo");
    shard.call(new ShareCommand.Open(new ShareRequest.Open(key(0), 0, 1)));
    shard.call(new ShareCommand.Open(new ShareRequest.Open(key(1), 0, 1)));
  }

  private ShareKey key(int partition) {
    return new ShareKey(GROUP, new PartitionId(topic, partition));
  }

  /** Returns the members to which the partition must not deliver. */
  private List<String> write(int partition, Map<String, Long> isolated) {
    var write =
        new ShareRequest.Write(
            key(partition), 1, ++sequence, List.of(), Optional.empty(), isolated, true);
    return shard.call(new ShareCommand.Write(write)).isolatedElsewhere();
  }

  @Test
  void firstClaimExcludesOtherPartitionsUntilItIsWithdrawn() {
    assertThat(write(0, CLAIM)).isEmpty();
    assertThat(write(1, CLAIM)).containsExactly("a");
    assertThat(write(1, Map.of())).containsExactly("a");
    assertThat(write(0, CLAIM)).isEmpty();
    assertThat(write(0, Map.of())).isEmpty();
    assertThat(write(1, CLAIM)).isEmpty();
  }

  @Test
  void claimOfAFailedLeaderExpires() {
    write(0, CLAIM);
    shard.advanceTime(ISOLATION_MS - 1);
    assertThat(write(1, Map.of())).containsExactly("a");
    shard.advanceTime(1);
    assertThat(write(1, Map.of())).isEmpty();
  }

  @Test
  void onlyMembersAreRemembered() {
    write(0, Map.of("unknown", ISOLATION_MS));
    assertThat(write(1, Map.of())).isEmpty();
  }
}
