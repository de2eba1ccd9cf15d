package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.admin.KeyLocation.Extent;
import io.dure.admin.KeyLocation.Newest;
import io.dure.schema.SchemaDecoder;
import io.dure.wire.KeyHash;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Tests the choice of partitions for a topic "t" of six partitions. */
class ProducePlacementTest {
  private static final int HASHED = KeyHash.partition("k".getBytes(UTF_8), 6);

  /** Two partitions that are not the one of the hash, in ascending order. */
  private static final List<Integer> OTHERS =
      IntStream.range(0, 6).filter(it -> it != HASHED).limit(2).boxed().toList();

  private static final int FIRST = OTHERS.get(0);
  private static final int SECOND = OTHERS.get(1);

  private record Stored(String key, Newest at) {}

  private final List<Stored> stored = new ArrayList<>();
  private final List<String> messages = new ArrayList<>();
  private final List<List<Integer>> sent = new ArrayList<>();
  private Optional<Boolean> isCompacted = Optional.of(true);
  private Extent extent = Extent.COMPLETE;
  private long memoryBytes = 1 << 20;
  private int searches;

  @Test
  void tombstoneAndValueReachThePartitionOfAnotherPartitioner() throws Exception {
    store("k", FIRST, false);

    assertThat(produce("", "-kk", "--tombstone")).containsExactly(List.of(FIRST));
    assertThat(produce("v", "-kk")).containsExactly(List.of(FIRST));
    assertThat(messages).isEmpty();
  }

  @Test
  void keyInSeveralPartitionsIsDeletedInEachAndUpdatedInTheLatest() throws Exception {
    store("k", SECOND, false);
    store("k", FIRST, false);
    store("k", HASHED, true);

    assertThat(produce("v", "-kk")).containsExactly(List.of(FIRST));
    assertThat(messages).singleElement().asString().contains("value in partition " + SECOND);
    assertThat(produce("", "-kk", "--tombstone")).containsExactly(OTHERS);
  }

  @Test
  void tombstoneThatDeletesNothingIsReported() throws Exception {
    assertThat(produce("", "-kk", "--tombstone")).containsExactly(List.of(HASHED));
    assertThat(messages).singleElement().asString().contains("\"k\"", "deletes nothing");

    store("k", FIRST, false);
    assertThat(produce("", "-kk", "--tombstone", "-p" + SECOND)).containsExactly(List.of(SECOND));
    assertThat(messages).singleElement().asString().contains("value in partition " + FIRST);

    produce("", "-kk", "--tombstone", "--key-search=NEVER");
    assertThat(messages).singleElement().asString().contains("not searched for");

    isCompacted = Optional.of(false);
    assertThat(produce("", "-kk", "--tombstone")).containsExactly(List.of(FIRST));
    assertThat(messages).singleElement().asString().contains("not compacted");
  }

  @Test
  void tombstoneFollowsAValueOfTheSameInput() throws Exception {
    assertThat(produce("k:v\nk:", "-K:", "-Z")).containsExactly(List.of(HASHED), List.of(HASHED));
    assertThat(messages).isEmpty();
    assertThat(searches).isOne();
  }

  @Test
  void warningsOfManyKeysAreCounted() throws Exception {
    produce(lines(100, ""), "-K:", "-Z");

    assertThat(messages).hasSize(6).last().asString().contains("95 more records");
  }

  @Test
  void valuesOfOtherTopicsAreSearchedOnlyOnRequest() throws Exception {
    store("k", FIRST, false);
    isCompacted = Optional.of(false);
    assertThat(produce("v", "-kk")).containsExactly(List.of());
    assertThat(messages).isEmpty();

    isCompacted = Optional.empty();
    assertThat(produce("v", "-kk")).containsExactly(List.of());
    assertThat(messages).singleElement().asString().contains("--key-search always");
    assertThat(searches).isZero();
    assertThat(produce("v", "-kk", "--key-search=ALWAYS")).containsExactly(List.of(FIRST));
  }

  @Test
  void writerWithoutReadPermissionIsWarnedAndCanDeleteEverywhere() throws Exception {
    extent = Extent.DENIED;

    assertThat(produce("", "-kk", "--tombstone")).containsExactly(List.of(HASHED));
    assertThat(messages).singleElement().asString().contains("permission", "--all-partitions");
    assertThat(produce("", "-kk", "--tombstone", "--all-partitions"))
        .containsExactly(List.of(0, 1, 2, 3, 4, 5));
    assertThat(messages).isEmpty();
  }

  @Test
  void incompleteSearchWritesOnlyKeysThatWereFound() {
    store("k", FIRST, false);
    extent = Extent.INCOMPLETE;

    assertThatThrownBy(() -> produce("k:v\nj:v", "-K:")).hasMessageContaining("\"j\" is unknown");
    assertThat(sent).containsExactly(List.of(FIRST));
    assertThat(messages).singleElement().asString().contains("incomplete");
  }

  @Test
  void jsonKeepsItsPartitionOnlyWithinItsTopic() throws Exception {
    isCompacted = Optional.of(false);
    String record = "{\"topic\":\"%s\",\"partition\":%d,\"key\":\"k\",\"value\":\"v\"}";
    String own = record.formatted("t", FIRST);

    assertThat(produce(own + record.formatted("u", FIRST), "--input=JSON"))
        .containsExactly(List.of(FIRST), List.of());
    assertThat(produce(own, "--input=JSON", "--no-keep-partitions")).containsExactly(List.of());
    assertThat(produce(own, "--input=JSON", "-kj")).containsExactly(List.of());
    assertThat(produce(own, "--input=JSON", "-p" + SECOND)).containsExactly(List.of(SECOND));
    assertThat(produce(record.formatted("t", 6), "--input=JSON")).containsExactly(List.of());
    assertThat(messages).singleElement().asString().contains("partitions that t does not have");

    store("k", SECOND, false);
    assertThat(produce(own.replace("\"v\"", "null"), "--input=JSON")).containsExactly(OTHERS);
  }

  @Test
  void topicWhoseKeysExceedTheMemoryIsSearchedForEachPortion() throws Exception {
    memoryBytes = 20_000;
    for (int i = 0; i < 1_000; i++) {
      store("k" + i, i % 6, false);
    }

    assertThat(produce(lines(100, "v"), "-K:"))
        .isEqualTo(IntStream.range(0, 100).mapToObj(it -> List.of(it % 6)).toList());
    assertThat(searches).isBetween(3, 6);
    assertThat(messages).singleElement().asString().contains("too many keys");

    assertThat(produce("", "-kk999", "--tombstone")).containsExactly(List.of(3));
    assertThat(messages).isEmpty();

    assertThatThrownBy(() -> produce("{\"key\":\"k1\",\"value\":1}\nmalformed", "--input=JSON"))
        .hasMessageStartingWith("line 2");
    assertThat(sent).containsExactly(List.of(1));
  }

  private static String lines(int count, String value) {
    return IntStream.range(0, count)
        .mapToObj(it -> "k" + it + ":" + value)
        .collect(Collectors.joining("\n"));
  }

  private void store(String key, int partition, boolean isTombstone) {
    stored.add(new Stored(key, new Newest(partition, stored.size(), isTombstone)));
  }

  private static final class Options {
    @Mixin ProduceInputOptions input = new ProduceInputOptions();
    @Mixin ProducePartitionOptions partitions = new ProducePartitionOptions();
  }

  /** Returns the partitions of each record. An empty list leaves the choice to the producer. */
  private List<List<Integer>> produce(String input, String... args) throws Exception {
    sent.clear();
    messages.clear();
    Options options = CommandLine.populateCommand(new Options(), args);
    options.partitions.validate(options.input);
    new ProducePlacement(
            options.partitions,
            new ProducePlacement.Target("t", 6, isCompacted),
            options.input.key.isPresent(),
            memoryBytes,
            index -> {
              searches++;
              stored.forEach(it -> index.add(it.key().getBytes(UTF_8), it.at()));
              return extent;
            },
            (_, partitions) -> sent.add(partitions),
            messages::add)
        .sendAll(
            new ProduceInput(options.input, "t", () -> SchemaDecoder.NONE, messages::add),
            new ByteArrayInputStream(input.getBytes(UTF_8)));
    return sent;
  }
}
