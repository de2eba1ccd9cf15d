package io.dure.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Tests the annotation with attributes that are typical of Spring projects. */
@EmbeddedKafka(
    partitions = 3,
    topics = {"orders", "${no.such.property:payments}"},
    brokerProperties = {
      "listeners=PLAINTEXT://localhost:0",
      "log.dir=target/kafka",
      "auto.create.topics.enable=false"
    },
    brokerPropertiesLocation = "classpath:/broker.properties",
    bootstrapServersProperty = "my.brokers")
class EmbeddedKafkaTest {
  @Test
  void brokersAreConfiguredFromAttributes(TestCluster kafka) throws Exception {
    assertEquals(kafka.bootstrapServers(), System.getProperty("my.brokers"));
    assertEquals(kafka.bootstrapServers(), System.getProperty("spring.embedded.kafka.brokers"));
    try (var admin = kafka.admin()) {
      var topics = admin.describeTopics(List.of("orders", "payments"));
      assertEquals(3, topics.allTopicNames().get().get("payments").partitions().size());
      var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
      Map<String, String> settings = new HashMap<>();
      admin
          .describeConfigs(List.of(broker))
          .all()
          .get()
          .get(broker)
          .entries()
          .forEach(entry -> settings.put(entry.name(), entry.value()));
      assertEquals("false", settings.get("auto.create.topics.enable"));
      assertEquals("1234567", settings.get("message.max.bytes"));
    }
  }

  @RepeatedTest(2)
  void killedBrokerIsRestartedAfterTheTest(TestCluster kafka) {
    assertTrue(kafka.broker(1).isAlive());
    kafka.broker(1).kill();
  }

  @Nested
  class Inside {
    @Test
    void nestedClassSharesBrokers(TestCluster kafka) {
      assertEquals(System.getProperty("my.brokers"), kafka.bootstrapServers());
    }
  }

  @Test
  void unresolvedPlaceholderIsReportedByName() {
    var rejected =
        assertThrows(
            IllegalArgumentException.class, () -> EmbeddedKafkaSettings.resolve("${no.such}"));
    assertEquals("no system property or environment variable named no.such", rejected.getMessage());
  }
}
