package io.dure.share.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.FakeCluster;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord.Header;
import io.dure.log.format.Recompression;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ShareKey;
import io.dure.share.core.DeadLetter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterBatchTest {
  private static final int MAX_BYTES = 1 << 20;

  private int incomplete;

  private static ByteBuffer source(int valueBytes, int codec) {
    var header = new Header("trace", Optional.of(new byte[1]));
    ByteBuffer batch =
        new BatchBuilder()
            .add(Optional.of(new byte[3]), Optional.of(new byte[valueBytes]), List.of(header), 0)
            .build();
    return Recompression.of(batch, new Recompression.Target(codec, 1), Integer.MAX_VALUE)
        .orElseThrow();
  }

  /** Returns the dead letter for the first record of a batch in a dead-letter topic. */
  private Optional<ByteBuffer> letter(String group, boolean copies, ByteBuffer source) {
    var cluster = new FakeCluster();
    TopicId id = cluster.topic("dlq.in", 1);
    String accepts = "errors.deadletterqueue.group.enable";
    cluster.write(new MetadataRecord.TopicConfigured(id, accepts, Optional.of("true")));
    TopicImage topic = cluster.image().topic("dlq.in").orElseThrow();
    var letters = List.of(new DeadLetter(0, 1, DeadLetter.Cause.REJECTED));
    var key = new ShareKey(group, new PartitionId(topic.id(), 0));
    var batch = new DeadLetterBatch(key, topic, copies, letters, MAX_BYTES, 0);
    batch.addFrom(source);
    assertThat(batch.letters()).isEqualTo(letters);
    incomplete = batch.incomplete();
    return batch.finish();
  }

  private static Record first(ByteBuffer batch) {
    return MemoryRecords.readableRecords(batch).records().iterator().next();
  }

  @Test
  void recordThatItsTopicAcceptedIsCopied() {
    ByteBuffer plain = letter("g", true, source(2 << 20, 0)).orElseThrow();
    ByteBuffer compressed = letter("g", true, source(2 << 20, 4)).orElseThrow();

    assertThat(first(plain).valueSize()).isEqualTo(2 << 20);
    assertThat(compressed.remaining()).isLessThan(MAX_BYTES);
    assertThat(first(compressed).valueSize()).isEqualTo(2 << 20);
    assertThat(incomplete).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {17, 33})
  void valueThatExpandsTooFarIsDroppedAndReported(int mib) {
    Record letter = first(letter("g", true, source(mib << 20, 4)).orElseThrow());

    assertThat(letter.hasValue()).isFalse();
    assertThat(letter.keySize()).isEqualTo(3);
    assertThat(letter.headers()[0].key()).isEqualTo("trace");
    assertThat(new String(List.of(letter.headers()).getLast().value(), UTF_8)).contains("large");
    assertThat(incomplete).isOne();
  }

  @Test
  void cycleOfGroupsEndsWithAndWithoutCopies() {
    for (boolean copies : List.of(true, false)) {
      Optional<ByteBuffer> next = Optional.of(source(1, 0));
      int hops = 0;
      while (next.isPresent() && hops < 20) {
        next = letter("g" + hops++ % 2, copies, next.get());
      }

      assertThat(hops).isEqualTo(5);
      assertThat(incomplete).isOne();
    }
  }
}
