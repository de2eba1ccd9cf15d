package io.dure.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.runtime.partition.api.Partitions.KeyValue;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CoordinatorAppendsTest {
  @Test
  void onlyTheFirstTombstoneAfterAValueStaysInItsFullBatch() {
    var value = new KeyValue(new byte[1], Optional.of(new byte[512 << 10]));
    var tombstone = new KeyValue(new byte[1], Optional.empty());

    assertThat(CoordinatorAppends.batches(List.of(value, tombstone, tombstone, value)))
        .map(List::size)
        .containsExactly(2, 1, 1);
  }
}
