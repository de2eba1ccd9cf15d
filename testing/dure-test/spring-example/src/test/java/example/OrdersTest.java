package example;

import static org.awaitility.Awaitility.await;

import io.dure.test.EmbeddedKafka; // was org.springframework.kafka.test.context.EmbeddedKafka
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@EmbeddedKafka(partitions = 1, topics = "orders")
class OrdersTest {
  @Autowired private Orders orders;

  @Test
  void placedOrderIsShipped() {
    orders.take("a book");
    await().until(() -> orders.shipped().equals(List.of("a book")));
  }
}
