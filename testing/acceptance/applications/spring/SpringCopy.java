import java.util.concurrent.atomic.AtomicLong;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/**
 * A transactional listener that copies a topic. Arguments: BOOTSTRAP INPUT OUTPUT TIMEOUT_MS
 * PAUSE_MS. It pauses once, after the record "3".
 */
@EnableAutoConfiguration
public class SpringCopy {
  private static final AtomicLong PAUSE_MS = new AtomicLong();

  private final KafkaTemplate<String, String> template;
  private final String output;

  SpringCopy(KafkaTemplate<String, String> template, @Value("${output}") String output) {
    this.template = template;
    this.output = output;
  }

  @KafkaListener(topics = "${input}", groupId = "${output}")
  void copy(String value) throws InterruptedException {
    template.send(output, value);
    if (value.equals("3")) {
      Thread.sleep(PAUSE_MS.getAndSet(0));
    }
  }

  public static void main(String[] args) {
    System.setOut(System.err);
    PAUSE_MS.set(Long.parseLong(args[4]));
    SpringApplication.run(
        SpringCopy.class,
        "--spring.kafka.bootstrap-servers=" + args[0],
        "--input=" + args[1],
        "--output=" + args[2],
        "--spring.kafka.consumer.auto-offset-reset=earliest",
        "--spring.kafka.producer.transaction-id-prefix=" + args[2] + "-",
        "--spring.kafka.producer.properties.transaction.timeout.ms=" + args[3]);
  }
}
