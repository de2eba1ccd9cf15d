package io.dure.broker.telemetry;

import io.dure.broker.request.RequestContext;
import io.dure.wire.ClientSoftware;
import org.apache.kafka.common.Uuid;

/**
 * The attributes of a client that subscriptions match on.
 *
 * @param instance client instance id, assigned by this node or another one
 * @param clientId client id from the request header; empty if the client sent none
 * @param host the client's IP address, as text
 */
public record ClientIdentity(
    Uuid instance, String clientId, ClientSoftware software, String host, int port) {
  public static ClientIdentity of(Uuid instance, RequestContext context) {
    return new ClientIdentity(
        instance,
        context.clientId(),
        context.software(),
        context.clientHost(),
        context.clientPort());
  }

  String address() {
    return host + ":" + port;
  }

  /**
   * @param selector one of {@link io.dure.config.ClientMetricsKeys#MATCHED}
   */
  String is(String selector) {
    return switch (selector) {
      case "client_instance_id" -> instance.toString();
      case "client_id" -> clientId;
      case "client_software_name" -> software.name();
      case "client_software_version" -> software.version();
      case "client_source_address" -> host;
      case "client_source_port" -> Integer.toString(port);
      default -> "";
    };
  }
}
