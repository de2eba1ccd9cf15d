package io.dure.share.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StateTransferTest {
  private static final ShareSettings SETTINGS =
      QueueFixture.settings(5, 100_000, 600_000, false, false);

  private final QueueFixture queue = new QueueFixture(SETTINGS);

  private DeliveryState stored() {
    queue.store();
    return new DeliveryState(
        Optional.of(queue.summary), List.copyOf(queue.pages.values()), List.of());
  }

  /** Gives each record a random outcome, and returns those that must be delivered again. */
  private Set<Long> work(int records, long seed) {
    var random = new Random(seed);
    queue.produce("-".repeat(records));
    Set<Long> released = new TreeSet<>();
    for (long offset : queue.acquire("m", records)) {
      Acknowledgement.Type type =
          List.of(
                  Acknowledgement.Type.ACCEPT,
                  Acknowledgement.Type.ACCEPT,
                  Acknowledgement.Type.REJECT,
                  Acknowledgement.Type.RELEASE)
              .get(random.nextInt(4));
      queue.advance(random.nextInt(3));
      assertThat(queue.acknowledge("m", type, List.of(offset))).isEmpty();
      if (type == Acknowledgement.Type.RELEASE) {
        released.add(offset);
      }
    }
    return released;
  }

  /** Returns a queue with the same log and time that has loaded a state. */
  private QueueFixture load(DeliveryState state) {
    var copy = new QueueFixture(SETTINGS);
    copy.log.addAll(queue.log);
    copy.nowMs = queue.nowMs;
    copy.summary = state.summary().orElseThrow();
    state.pages().forEach(it -> copy.pages.put(it.from(), it));
    copy.core = copy.load();
    return copy;
  }

  @Test
  void cutStateKeepsOutcomesAndRetryTimesBelowTheEndAndRepeatsTheRest() {
    Set<Long> released = work(3_000, 1);
    for (long end : new long[] {0, 1, 511, 1_700, 3_000, 9_000}) {
      DeliveryState cut = StateTransfer.cut(stored(), end, Long.MAX_VALUE);
      QueueFixture copy = load(cut);
      List<Long> retries = released.stream().filter(it -> it < end).toList();

      ShareSummary loaded = copy.core.summary();
      assertThat(cut.summary().orElseThrow())
          .returns(loaded.start(), ShareSummary::start)
          .returns(loaded.dead(), ShareSummary::dead)
          .returns(retries.size(), ShareSummary::pending);
      List<Long> atOnce = copy.acquire("m", 9_000);
      assertThat(atOnce).isEqualTo(LongStream.range(Math.min(end, 3_000), 3_000).boxed().toList());
      copy.acknowledge("m", Acknowledgement.Type.ACCEPT, atOnce);
      copy.advance(700_000);
      assertThat(copy.acquire("m", 9_000)).isEqualTo(retries);
      assertThat(StateTransfer.completesMore(cut, stored())).isFalse();
    }
  }

  @Test
  void largestStatesAreCutUntilAllFit() {
    work(10, 2);
    DeliveryState small = stored();
    work(5_000, 3);
    DeliveryState large = stored();

    var fitted = StateTransfer.fit(Map.of(0, small, 1, large, 2, large), large.sizeBytes());

    assertThat(fitted.get(0)).isEqualTo(small);
    assertThat(fitted.values().stream().mapToLong(DeliveryState::sizeBytes).sum())
        .isBetween(large.sizeBytes() / 2, large.sizeBytes());
    assertThat(StateTransfer.completesMore(fitted.get(1), large)).isFalse();
    assertThat(StateTransfer.completesMore(large, fitted.get(1))).isTrue();
  }

  @Test
  void invalidStateKeepsOnlyItsStart() {
    var summary = new ShareSummary(7, 100, 1, 0, 0, Optional.empty(), 0, 0);
    var page = new SharePage(0, Long.MAX_VALUE, ByteBuffer.wrap(new byte[] {9}));
    var state = new DeliveryState(Optional.of(summary), List.of(page), List.of());

    assertThat(StateTransfer.cut(state, 1_000, 1_000).summary()).hasValue(ShareSummary.at(7));
  }

  @Test
  void comparisonSeesSingleRecordsInBothDirections() {
    queue.produce("-----");
    queue.acquire("m", 5);
    queue.acknowledge("m", Acknowledgement.Type.ACCEPT, List.of(0L, 3L));
    DeliveryState before = stored();
    queue.acknowledge("m", Acknowledgement.Type.REJECT, List.of(2L));
    DeliveryState after = stored();

    assertThat(StateTransfer.completesMore(after, before)).isTrue();
    assertThat(StateTransfer.completesMore(before, after)).isFalse();
    assertThat(StateTransfer.completesMore(after, after)).isFalse();
    assertThat(StateTransfer.completesMore(before, DeliveryState.at(3))).isTrue();
    assertThat(StateTransfer.completesMore(before, DeliveryState.at(4))).isFalse();
    assertThat(StateTransfer.completesMore(DeliveryState.at(1), before)).isFalse();
    assertThat(StateTransfer.completesMore(DeliveryState.at(2), before)).isTrue();
    assertThat(StateTransfer.completesMore(DeliveryState.at(-1), before)).isFalse();
  }
}
