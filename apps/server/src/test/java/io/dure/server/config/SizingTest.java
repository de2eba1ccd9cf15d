package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.ConfigException;
import io.dure.config.NetworkKeys;
import io.dure.server.config.Sizing.Machine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizingTest {
  private static final Machine LARGE = new Machine(64, 16L << 30);

  @ParameterizedTest
  @CsvSource({
    // processors, heap in MiB, loops, flush threads, background threads, tail cache in MiB
    "1, 128, 1, 16, 2, 32",
    "2, 6144, 1, 16, 2, 384",
    "8, 8192, 4, 16, 2, 384",
    "64, 16384, 32, 64, 16, 2048",
    "64, 4096, 32, 64, 16, 1024",
    "64, 256, 8, 16, 4, 64"
  })
  void defaultsFollowProcessorsAndHeap(
      int processors, long heapMib, int loops, int flushes, int background, long cacheMib)
      throws ConfigException {
    var machine = new Machine(processors, heapMib << 20);

    assertThat(Sizing.choose(machine, Map.of()))
        .isEqualTo(
            new Sizing(
                machine, loops, flushes, background, cacheMib << 20, true, Optional.empty()));
  }

  @Test
  void kafkaSampleFileUsesTheWholeMachine() throws ConfigException {
    Map<String, String> sample =
        Arguments.settings(
            List.of("--config", "src/test/resources/kafka-config/server.properties"), Map.of());

    Config large = Config.of(sample, LARGE);
    Sizing small = Config.of(sample, new Machine(2, 1L << 30)).sizing();

    assertThat(large.sizing().loops()).isEqualTo(32);
    assertThat(large.textOf(NetworkKeys.LOOPS)).isEqualTo("32");
    assertThat(large.sizing().warning().orElseThrow()).contains("32 event loops", "num.io.threads");
    assertThat(small.loops()).isEqualTo(3);
    assertThat(small.warning()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, false, true", "4, true, true", "24, true, false", "100, false, false"})
  void otherValuesAreExactAndWarnIfFarTooLow(int loops, boolean withIoThreads, boolean warns)
      throws ConfigException {
    String other = withIoThreads ? "num.io.threads" : "num.partitions";

    Sizing sizing = Sizing.choose(LARGE, Map.of("num.network.threads", "" + loops, other, "8"));

    assertThat(sizing.loops()).isEqualTo(loops);
    assertThat(sizing.warning().isPresent()).isEqualTo(warns);
  }

  @Test
  void tailCacheCanBeDisabled() throws ConfigException {
    assertThat(Sizing.choose(LARGE, Map.of("log.tail.cache.bytes", "0")).tailCacheBytes()).isZero();
    assertThat(Sizing.choose(LARGE, Map.of("log.tail.cache.bytes", "9000000")).tailCacheGrows())
        .isFalse();
  }
}
