package io.dure.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ListTransactionsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class OpenTransactionIT {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  /** Returns a client to which no coordinator reports a transaction, as if it had been lost. */
  private static Admin withoutCoordinator(Map<String, Object> settings) {
    return new ForwardingAdmin(settings) {
      @Override
      public ListTransactionsResult listTransactions(ListTransactionsOptions options) {
        return super.listTransactions(options.filterProducerIds(List.of(Long.MAX_VALUE)));
      }
    };
  }

  @Test
  void transactionWithoutCoordinatorIsHangingOnceOldAndCanBeAborted(@TempDir Path directory)
      throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory);
        Admin admin = withoutCoordinator(Map.of("bootstrap.servers", cluster.bootstrap()));
        var producer =
            new KafkaProducer<>(
                Map.<String, Object>of(
                    "bootstrap.servers", cluster.bootstrap(), "transactional.id", "lost"),
                new StringSerializer(),
                new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", "v")).get();
      var unexamined = new HashSet<String>();

      assertThat(OpenTransaction.all(admin, 900_000, unexamined))
          .map(OpenTransaction::state)
          .containsExactly(OpenTransaction.UNKNOWN);
      OpenTransaction hanging = OpenTransaction.all(admin, 0, unexamined).getFirst();
      assertThat(hanging.state()).isEqualTo(OpenTransaction.HANGING);
      assertThat(hanging.firstOffset(PARTITION)).contains(0L);

      hanging.abort(admin);

      assertThat(OpenTransaction.all(admin, 0, unexamined)).isEmpty();
      assertThat(unexamined).isEmpty();
    }
  }
}
