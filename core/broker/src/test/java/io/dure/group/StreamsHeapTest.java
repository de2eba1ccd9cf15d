package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.StreamsShard.StreamThread;
import io.dure.group.streams.Topology;
import java.lang.management.ManagementFactory;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the accounted memory of streams groups with the live heap. */
@Tag("soak")
class StreamsHeapTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // What dominates, groups, members, subtopologies, partitions, standbys, reported offsets.
    "groups, 1000, 1, 1, 1, 0, 0",
    "members, 10, 200, 1, 1, 0, 0",
    "subtopologies, 10, 1, 500, 1, 0, 0",
    "tasks, 2, 2, 2, 5000, 0, 0",
    "standbys, 1, 3, 2, 5000, 2, 0",
    "spread tasks, 1, 50, 100, 50, 1, 0",
    "offsets, 1, 40, 1, 500, 0, 500"
  })
  void estimateIsCloseToLiveHeap(
      String name, int groups, int members, int width, int partitions, int standbys, int offsets)
      throws JMException {
    var shard = new StreamsShard(1 << 30);
    shard.configure("num.standby.replicas", standbys);
    Topology topology = StreamsMemoryTest.topology(shard, width, partitions);
    for (int i = 0; i < groups * members; i++) {
      StreamThread thread = shard.thread("%036d".formatted(i));
      thread.group = i < members ? StreamsShard.GROUP : "group-" + i / members;
      thread.topology = topology;
      thread.tags = Map.of("zone", "z" + i % 3);
      thread.joined();
    }
    shard.settle();
    // After a replay, the shard shares no object with the threads or the log.
    shard.failOver();
    shard.running.forEach(it -> it.offsets = StreamsMemoryTest.offsets(offsets));
    shard.settle();
    shard.running.clear();
    shard.log.clear();

    long accounted = shard.memory.usedBytes();
    long live = liveBytes();
    shard.failOver();
    live -= liveBytes();

    System.out.printf("%s: live %d KiB, accounted %d KiB%n", name, live >> 10, accounted >> 10);
    assertThat(shard.listed()).isEmpty();
    // A broker has compact object headers, with which it needs less than this JVM.
    assertThat(live).isBetween(accounted / 3, accounted * 5 / 4);
  }

  private static long liveBytes() throws JMException {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {new String[0]},
                new String[] {String[].class.getName()});
    return histogram
        .toString()
        .lines()
        .filter(it -> it.matches(" *\\d+: +\\d+ .*") && !it.contains("internal.vm.Filler"))
        .mapToLong(it -> Long.parseLong(it.trim().split(" +", -1)[2]))
        .sum();
  }
}
