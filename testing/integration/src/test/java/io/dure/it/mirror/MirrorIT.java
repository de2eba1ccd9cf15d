package io.dure.it.mirror;

import static io.dure.it.fixture.MirrorPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.MirrorPair;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a topic and a group from one broker process to another with the mirror commands. */
class MirrorIT {
  @Test
  void promotedTopicKeepsOffsetsTransactionsAndGroupPosition(@TempDir Path directory)
      throws Exception {
    try (var pair = new MirrorPair(directory)) {
      pair.source.createOrders();
      pair.source.write("consumed", "unread");
      try (var producer = pair.source.begin("shop", "aborted");
          Admin admin = pair.source.admin()) {
        producer.abortTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", "committed")).get();
        producer.commitTransaction();
        admin
            .alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(1)))
            .all()
            .get();
      }

      pair.mirror(6);

      assertThatThrownBy(() -> pair.target.write("early"))
          .cause()
          .isInstanceOf(PolicyViolationException.class)
          .hasMessageContainingAll("read-only", "old");
      assertThat(pair.target.ok("mirror verify old -o json"))
          .contains("\"equal\":true,\"records\":4");
      assertThat(pair.target.ok("mirror promote old --yes")).contains("promoted topic orders");

      // With the ID of the source's first producer, this record would be dropped as a duplicate.
      assertThat(pair.target.write("new")).isEqualTo(6);
      assertThat(pair.target.read("billing")).containsExactly("1=unread", "4=committed", "6=new");
    }
  }
}
