package io.dure.share.host;

import static io.dure.share.host.LeaderFixture.FETCH_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.ShareKey;
import io.dure.share.host.LeaderFixture.Member;
import org.junit.jupiter.api.Test;

/** Tests how much a queue without key order sends for a batch of 1,000 records. */
class SelectedBatchesTest {
  private final LeaderFixture fixture = new LeaderFixture(1 << 20);

  private long bytesSentInFetchesOf(int records) {
    ShareKey queue = fixture.queue("jobs" + records, false);
    fixture.append(queue, 1_000, _ -> "k", 0);
    Member member = fixture.start(queue, records, 1, FETCH_WAIT_MS);
    fixture.loop.advance(5_000);
    assertThat(member.received).hasSize(1_000).isSorted();
    return member.receivedBytes;
  }

  @Test
  void fetchOfFewRecordsDoesNotReceiveTheWholeBatch() {
    long batchBytes = bytesSentInFetchesOf(1_000);

    assertThat(bytesSentInFetchesOf(10)).isBetween(batchBytes, 2 * batchBytes);
  }
}
