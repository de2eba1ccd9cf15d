package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.RawConnection;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests broker settings that tools describe and alter: the replication factor and the key store.
 */
@Timeout(300)
class BrokerConfigsIT {
  private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
  private static final String KEYSTORE = "listener.name.ssl.ssl.keystore.location";
  private static final List<Integer> PORTS = FreePorts.next(2);

  @TempDir static Path directory;
  private static CertificateAuthority ca;
  private static BrokerFork broker;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    ca = CertificateAuthority.create(directory, "ca");
    ca.issue("broker", 30);
    var settings = new HashMap<>(ca.settings("broker"));
    settings.put(
        "listeners",
        "PLAINTEXT://127.0.0.1:%d,SSL://127.0.0.1:%d".formatted(PORTS.get(0), PORTS.get(1)));
    List<String> arguments = new ArrayList<>();
    settings.forEach((key, value) -> arguments.addAll(List.of("-c", key + "=" + value)));
    broker = BrokerFork.start(1, PORTS.getFirst(), directory, arguments);
    broker.awaitReady();
    admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + PORTS.getFirst()));
  }

  @AfterAll
  static void stop() throws InterruptedException {
    admin.close();
    broker.kill();
  }

  @Test
  void describedReplicationFactorCanBeUsedForATopic() throws Exception {
    String factor =
        admin
            .describeConfigs(List.of(BROKER))
            .all()
            .get()
            .get(BROKER)
            .get("default.replication.factor")
            .value();

    assertThat(factor).isEqualTo("1");
    admin.createTopics(List.of(new NewTopic("orders", 1, Short.parseShort(factor)))).all().get();
  }

  @Test
  void settingTheSameKeyStoreReloadsItImmediately() throws Exception {
    Path file = ca.file("broker");
    byte[] first = Files.readAllBytes(file);
    Certificate before = presentedCertificate();

    ca.issue("broker", 60);
    set(file);
    Certificate renewed = presentedCertificate();
    assertThat(renewed).isNotEqualTo(before);

    Files.writeString(file, "not a key");
    assertThatThrownBy(() -> set(file)).hasCauseInstanceOf(InvalidConfigurationException.class);
    assertThat(presentedCertificate()).isEqualTo(renewed);

    Files.write(file, first);
    assertThat(replace(file)).isZero();
    assertThat(presentedCertificate()).isEqualTo(before);
  }

  @Test
  void anotherKeyStorePathIsRejected() {
    assertThatThrownBy(() -> set(directory.resolve("other.pem")))
        .hasCauseInstanceOf(InvalidRequestException.class);
  }

  private static void set(Path file) throws Exception {
    var change =
        new AlterConfigOp(new ConfigEntry(KEYSTORE, file.toString()), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(BROKER, List.of(change))).all().get();
  }

  /** Sets the key store with AlterConfigs; returns the error code. */
  private static short replace(Path file) throws Exception {
    var resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(BROKER.type().id())
            .setResourceName(BROKER.name());
    resource
        .configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName(KEYSTORE).setValue("" + file));
    var request = new AlterConfigsRequestData();
    request.resources().add(resource);
    try (var connection = new RawConnection(PORTS.getFirst())) {
      var response =
          (AlterConfigsResponseData) connection.sendAndReceive(ApiKeys.ALTER_CONFIGS, 1, request);
      return response.responses().getFirst().errorCode();
    }
  }

  private static Certificate presentedCertificate() throws Exception {
    try (var socket =
        (SSLSocket)
            ClientContext.of(ca.trusting())
                .getSocketFactory()
                .createSocket("127.0.0.1", PORTS.get(1))) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }
}
