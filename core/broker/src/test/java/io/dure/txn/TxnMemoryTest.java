package io.dure.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.memory.MemoryBudget;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a shard rejects growth beyond its memory allowance while existing transactional IDs
 * keep working.
 */
class TxnMemoryTest {
  private static final int LIMIT = 50_000;
  private static final Moment NOW = new Moment(1_000, 1_700_000_000_000L);

  private final List<TxnRecord> log = new ArrayList<>();
  private MemoryBudget memory = new MemoryBudget(LIMIT);
  private TxnShard shard = new TxnShard(TxnSettings.DEFAULTS, memory);

  private TxnResponse execute(TxnCommand command) {
    var decision = shard.decide(1, command, NOW);
    log.addAll(decision.records());
    return decision.replies().getFirst().response();
  }

  private TxnResponse.ProducerResult init(String id) {
    return (TxnResponse.ProducerResult)
        execute(new TxnCommand.Init(id, 60_000, Optional.empty(), OptionalLong.of(log.size())));
  }

  private WireError add(String id, int partitions) {
    Set<NamedPartition> all =
        IntStream.range(0, partitions)
            .mapToObj(i -> new NamedPartition("t", i))
            .collect(Collectors.toSet());
    var response = execute(new TxnCommand.Add(id, init(id).producer(), all, (short) 0));
    return ((TxnResponse.Partitions) response).errors().values().iterator().next();
  }

  private void fill() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(init("id" + i).error()).isIn(WireError.NONE, WireError.POLICY_VIOLATION);
    }
  }

  @Test
  void newIdsAreRejectedAndExistingOnesContinue() {
    fill();

    assertThat(init("another-id").error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(add("id0", 1_000)).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(add("id1", 20)).isEqualTo(WireError.NONE);
    assertThat(memory.usedBytes()).isBetween(LIMIT * 3L / 4, (long) LIMIT);
  }

  @Test
  void replayBeyondTheLimitLoadsEverythingAndTransactionsContinue() {
    fill();
    long used = memory.usedBytes();

    memory = new MemoryBudget(LIMIT / 4);
    shard = new TxnShard(TxnSettings.DEFAULTS, memory);
    log.forEach(shard::apply);
    shard.resume(NOW);

    assertThat(memory.usedBytes()).isEqualTo(used);
    assertThat(add("id1", 5)).isEqualTo(WireError.NONE);
  }

  @Test
  void expiredIdsReleaseTheirMemory() {
    shard.resume(NOW);
    fill();
    long laterMs = TxnSettings.DEFAULTS.expirationMs();

    shard.tick(new Moment(NOW.nowMs() + laterMs, NOW.wallMs() + laterMs));

    assertThat(memory.usedBytes()).isZero();
  }
}
