import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produce BOOTSTRAP TOPIC: a producer for moves.py, with the Java client's defaults. */
public final class Produce {
  public static void main(String[] args) {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[0]), text, text)) {
      input.lines().forEach(line -> send(producer, args[1], line));
    }
  }

  private static void send(KafkaProducer<String, String> producer, String topic, String line) {
    producer.send(
        new ProducerRecord<>(topic, line, line),
        (_, failure) -> {
          if (failure != null) {
            System.out.println(line + " " + failure);
          }
        });
  }
}
