package io.dure.it.command;

import io.dure.it.fixture.RawConnection;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * A single connection to a listener. Unlike a Kafka client, it never follows an advertised address.
 */
final class CorpusClient implements AutoCloseable {
  private final RawConnection connection;

  /**
   * @param certificates {@code tls}, {@code mtls} to present a certificate too, or empty
   */
  CorpusClient(String host, int port, String certificates, CertificateAuthority authority)
      throws Exception {
    connection =
        new RawConnection(
            certificates.isEmpty()
                ? new Socket(host, port)
                : ClientContext.of(
                        certificates.equals("mtls")
                            ? authority.settings("broker")
                            : authority.trusting())
                    .getSocketFactory()
                    .createSocket(host, port));
  }

  /** Authenticates with SASL; throws {@link IOException} if the broker rejects the credentials. */
  void authenticateAs(String mechanism, String user, String password) throws Exception {
    SaslHandshakeResponseData handshake =
        connection.sendAndReceive(
            ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(mechanism));
    if (handshake.errorCode() != 0) {
      throw new IllegalStateException("the enabled mechanisms are " + handshake.mechanisms());
    }
    if (mechanism.equals("PLAIN")) {
      authenticate(("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8));
      return;
    }
    var scram =
        new ScramSaslClient(
            ScramMechanism.forMechanismName(mechanism),
            callbacks -> {
              for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                  name.setName(user);
                } else if (callback instanceof PasswordCallback secret) {
                  secret.setPassword(password.toCharArray());
                }
              }
            });
    byte[] token = scram.evaluateChallenge(new byte[0]);
    while (!scram.isComplete()) {
      token = scram.evaluateChallenge(authenticate(token));
    }
  }

  private byte[] authenticate(byte[] token) throws IOException {
    SaslAuthenticateResponseData response =
        connection.sendAndReceive(
            ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
    if (response.errorCode() != 0) {
      throw new IOException(response.errorMessage());
    }
    return response.authBytes();
  }

  private MetadataResponseData metadata() throws IOException {
    return connection.sendAndReceive(
        ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(null));
  }

  /** Returns a comma-separated list of {@code ID@HOST:PORT} for all brokers. */
  String brokers() throws IOException {
    return metadata().brokers().stream()
        .sorted(Comparator.comparingInt(broker -> broker.nodeId()))
        .map(broker -> broker.nodeId() + "@" + broker.host() + ":" + broker.port())
        .collect(Collectors.joining(","));
  }

  /** Returns a comma-separated list of {@code NAME:PARTITIONS:REPLICAS} for all topics. */
  String topics() throws IOException {
    return metadata().topics().stream()
        .filter(topic -> !topic.isInternal())
        .map(topic ->
            "%s:%d:%d"
                .formatted(
                    topic.name(),
                    topic.partitions().size(),
                    topic.partitions().getFirst().replicaNodes().size()))
        .sorted()
        .collect(Collectors.joining(","));
  }

  /** Returns {@code KEY=VALUE} for all settings of a broker (specified by its ID) or a topic. */
  List<String> settings(String name) throws IOException {
    var type = name.matches("\\d+") ? ConfigResource.Type.BROKER : ConfigResource.Type.TOPIC;
    var resource =
        new DescribeConfigsResource()
            .setResourceType(type.id())
            .setResourceName(name)
            .setConfigurationKeys(null);
    DescribeConfigsResponseData response =
        connection.sendAndReceive(
            ApiKeys.DESCRIBE_CONFIGS,
            4,
            new DescribeConfigsRequestData().setResources(List.of(resource)));
    return response.results().getFirst().configs().stream()
        .map(setting -> setting.name() + "=" + setting.value())
        .toList();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
