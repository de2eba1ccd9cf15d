package io.dure.exchanges;

import io.dure.it.RawConnection;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users of a broker with access lists. They log in with their names as passwords. There is
 * always a super user besides them.
 *
 * @param names empty for a broker where nobody logs in and everything is allowed
 */
record Users(List<String> names) {
  static final Users NONE = new Users(List.of());

  private static final String SUPER_USER = "admin";

  /**
   * Opens a connection to a broker that has been started with {@link #settings}.
   *
   * @param name empty for the super user
   */
  RawConnection connect(int port, String name) throws IOException {
    if (names.isEmpty()) {
      return new RawConnection(port);
    }
    String user = name.isEmpty() ? SUPER_USER : name;
    return RawConnection.login(port, user, user);
  }

  /** The security protocol of the broker's listener. */
  String protocol() {
    return names.isEmpty() ? "PLAINTEXT" : "SASL_PLAINTEXT";
  }

  /** The settings that make the users known; Apache Kafka and Dure take the same. */
  List<String> settings() {
    return names.isEmpty()
        ? List.of()
        : List.of(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:" + SUPER_USER,
            "sasl.enabled.mechanisms=PLAIN",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "security.inter.broker.protocol=SASL_PLAINTEXT",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + login());
  }

  /** The users in the form of a JAAS configuration, and the one by which brokers log in. */
  String login() {
    return Stream.concat(Stream.of(SUPER_USER), names.stream())
        .distinct()
        .map(name -> "user_%s=\"%s\"".formatted(name, name))
        .collect(
            Collectors.joining(
                " ",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\" "
                    .formatted(SUPER_USER, SUPER_USER),
                ";"));
  }
}
