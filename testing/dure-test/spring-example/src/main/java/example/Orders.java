package example;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Accepts orders and ships the orders that it consumes. */
@SpringBootApplication
public class Orders {
  private final KafkaTemplate<String, String> kafka;
  private final List<String> shipped = new CopyOnWriteArrayList<>();

  public Orders(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    SpringApplication.run(Orders.class, args);
  }

  public void take(String order) {
    kafka.send("orders", order);
  }

  @KafkaListener(topics = "orders", groupId = "shipping")
  void ship(String order) {
    shipped.add(order);
  }

  public List<String> shipped() {
    return shipped;
  }
}
