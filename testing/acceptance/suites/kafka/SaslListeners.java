package org.apache.kafka.common.test;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A SASL listener with the two users and passwords that Apache Kafka's tests use. */
public final class SaslListeners implements BrokerListeners {
  static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  @Override
  public Map<String, String> settings(int port) {
    String users =
        List.of(
                own(),
                "user_%s=\"%s\""
                    .formatted(JaasUtils.KAFKA_PLAIN_ADMIN, JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD),
                "user_%s=\"%s\""
                    .formatted(JaasUtils.KAFKA_PLAIN_USER1, JaasUtils.KAFKA_PLAIN_USER1_PASSWORD))
            .stream()
            .collect(Collectors.joining(" ", MODULE, ";"));
    return Map.of(
        "listeners",
        "SASL_PLAINTEXT://localhost:" + port,
        "sasl.enabled.mechanisms",
        "PLAIN",
        "sasl.mechanism.inter.broker.protocol",
        "PLAIN",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
        users,
        "authorizer.class.name",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users",
        "User:" + JaasUtils.KAFKA_PLAIN_ADMIN);
  }

  @Override
  public Map<String, Object> administrator() {
    return Map.of(
        "security.protocol", "SASL_PLAINTEXT",
        "sasl.mechanism", "PLAIN",
        "sasl.jaas.config", MODULE + own() + ";");
  }

  private static String own() {
    return "username=\"%s\" password=\"%s\""
        .formatted(JaasUtils.KAFKA_PLAIN_ADMIN, JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD);
  }
}
