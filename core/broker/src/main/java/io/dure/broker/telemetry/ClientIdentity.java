package io.dure.broker.telemetry;

import io.dure.broker.request.RequestContext;
import io.dure.wire.ClientSoftware;
import org.apache.kafka.common.Uuid;

/**
 * The client attributes that subscriptions match on.
 *
 * @param instance the client instance ID, assigned by this node or another node
 * @param clientId the client ID from the request header; empty if the client did not send one
 * @param host the client's IP address as text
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
  String attribute(String selector) {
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
