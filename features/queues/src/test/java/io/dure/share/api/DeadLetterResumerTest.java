package io.dure.share.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeLoop;
import io.dure.config.ShareGroupKeys;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import io.dure.share.host.DeadLetterResumer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeadLetterResumerTest {
  private static final ShareSummary ARCHIVING =
      new ShareSummary(0, 1, 1, 0, 1, Optional.empty(), 1, 0);

  private final QueueFixture fixture = new QueueFixture();
  private final FakeLoop loop = fixture.cluster.loop;
  private final Map<ShareKey, ShareSummary> stored = new HashMap<>();

  @BeforeEach
  void start() {
    new DeadLetterResumer(fixture.cluster, (_, done) -> done.accept(stored), loop).start();
    setDeadLetterTopic(Optional.of("dlq.jobs"));
  }

  private void setDeadLetterTopic(Optional<String> topic) {
    var group = new ConfigResource(ConfigResource.Kind.GROUP, "workers");
    fixture.cluster.write(
        new MetadataRecord.ConfigChanged(group, ShareGroupKeys.DEAD_LETTER_TOPIC.key(), topic));
  }

  @Test
  void coordinatorsAreNotQueriedWithoutDeadLetterTopics() {
    setDeadLetterTopic(Optional.empty());
    stored.put(fixture.key(1), ARCHIVING);

    loop.advance(DeadLetterResumer.INTERVAL_MS);

    assertThat(fixture.resumed).isEmpty();
  }

  @Test
  void leaderIsAskedUntilTheDeadLettersAreWritten() {
    stored.put(fixture.key(0), QueueFixture.STORED);
    stored.put(fixture.key(1), ARCHIVING);
    loop.advance(DeadLetterResumer.INTERVAL_MS);
    setDeadLetterTopic(Optional.empty());
    loop.advance(DeadLetterResumer.INTERVAL_MS);

    stored.put(fixture.key(1), QueueFixture.STORED);
    loop.advance(DeadLetterResumer.INTERVAL_MS);

    assertThat(fixture.resumed).containsExactly(fixture.key(1), fixture.key(1));
  }

  @Test
  void partitionsBeyondTheLimitAreResumedInTheNextRound() {
    for (int i = 0; i < DeadLetterResumer.MAX_REQUESTS + 10; i++) {
      stored.put(new ShareKey("g" + i, fixture.partition(0)), ARCHIVING);
    }

    loop.advance(DeadLetterResumer.INTERVAL_MS);
    assertThat(fixture.resumed).hasSize(DeadLetterResumer.MAX_REQUESTS);
    loop.advance(DeadLetterResumer.INTERVAL_MS);
    assertThat(Set.copyOf(fixture.resumed)).isEqualTo(stored.keySet());
  }
}
