package io.dure.exchanges;

import io.dure.it.fixture.RawConnection;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users of a broker with ACLs. Each user authenticates with its name as the password. A super
 * user is always added.
 *
 * @param names the user names; empty for a broker without authentication or authorization
 */
record Users(List<String> names) {
  static final Users NONE = new Users(List.of());

  private static final String SUPER_USER = "admin";

  /**
   * Opens a connection to a broker that was started with {@link #settings}.
   *
   * @param name the user name; empty for the super user
   */
  RawConnection connect(int port, String name) throws IOException {
    if (names.isEmpty()) {
      return new RawConnection(port);
    }
    String user = name.isEmpty() ? SUPER_USER : name;
    return RawConnection.login(port, user, user);
  }

  /** Returns the security protocol of the broker's listener. */
  String protocol() {
    return names.isEmpty() ? "PLAINTEXT" : "SASL_PLAINTEXT";
  }

  /** Returns the settings that define the users. Apache Kafka and Dure accept the same settings. */
  List<String> settings() {
    return names.isEmpty()
        ? List.of()
        : List.of(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:" + SUPER_USER,
            "sasl.enabled.mechanisms=PLAIN",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "security.inter.broker.protocol=SASL_PLAINTEXT",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + jaasConfig());
  }

  /** Returns a JAAS configuration that defines the users and the inter-broker credentials. */
  String jaasConfig() {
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
