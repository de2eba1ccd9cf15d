package io.dure.share.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.message.ShareFetchRequestData;
import org.junit.jupiter.api.Test;

/** Tests which partitions the fetches of an idle session visit. */
class QuietPartitionsTest extends ShareFetchFixture {
  private int epoch;

  private ShareFetchRequestData next() {
    return epoch == 0 ? fetch(epoch++, 0, 3, 6) : fetch(epoch++);
  }

  /** Returns the number of partitions that a fetch visits before it expires. */
  private int visitsOf(ShareFetchRequestData request) {
    deliveries.demands.clear();
    var reply = connection.send(request);
    cluster.loop.advance(request.maxWaitMs());
    assertThat(reply.isOpen()).isFalse();
    return deliveries.demands.size();
  }

  @Test
  void emptyPartitionsAreVisitedOnlyOftenEnoughToBeRemembered() {
    assertThat(visitsOf(next())).isEqualTo(3);
    for (long ms = WAIT_MS; ms < QuietPartitions.REVISIT_MS; ms += WAIT_MS) {
      assertThat(visitsOf(next())).isZero();
    }
    assertThat(visitsOf(next())).isEqualTo(3);
  }

  @Test
  void signalReachesALaterFetch() {
    visitsOf(next());
    var reply = connection.send(next());
    assertThat(reply.isOpen()).isTrue();

    deliveries.offer(3, 4);
    cluster.loop.turn();

    assertThat(summary(reply)).containsExactly("3: 4");
  }

  @Test
  void signalBetweenTwoFetchesIsNotLost() {
    visitsOf(next());
    deliveries.offer(6, 4);
    cluster.loop.turn();

    assertThat(summary(connection.send(next()))).containsExactly("6: 4");
  }

  @Test
  void fetchAfterAPauseOrWithAShortWaitVisitsAllPartitions() {
    visitsOf(next());
    cluster.loop.advance(QuietPartitions.MAX_PAUSE_MS + 1);
    assertThat(visitsOf(next())).isEqualTo(3);
    assertThat(visitsOf(next().setMaxWaitMs(0))).isEqualTo(3);
  }

  @Test
  void partitionThatWillNotSignalIsVisitedByEveryFetch() {
    deliveries.willSignal = false;
    visitsOf(next());
    assertThat(visitsOf(next())).isEqualTo(3);
  }
}
