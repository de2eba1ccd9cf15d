package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.dure.test.DureExtension;
import io.dure.test.TestCluster;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
  @RegisterExtension static final DureExtension KAFKA = new DureExtension(TestCluster.of(3));

  @Test
  void ordersSurviveLeaderFailure() throws Exception {
    TestCluster kafka = KAFKA.cluster();
    String orders = KAFKA.name("orders");
    kafka.createTopic(orders, 1);
    var producer = kafka.producer();
    producer.send(new ProducerRecord<>(orders, "one")).get();
    kafka.leaderOf(orders, 0).kill();
    producer.send(new ProducerRecord<>(orders, "two")).get();

    assertEquals(2, kafka.records(orders).size());
  }
}
