package io.dure.compat;

import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.compat.Protocol10Requests.Translation;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.EarlierAdminApi;
import io.dure.rpc.PeerRequest.Relay;
import io.dure.rpc.RequestCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Translates admin requests between this node and a node of release e4e672d3. */
final class AdminPeerRequests {
  private AdminPeerRequests() {}

  /** Translates an outgoing request. An error is mapped to an empty response. */
  static <R> Translation outgoing(AdminRequest<R> request) {
    return translate(request, encoded -> encoded);
  }

  /**
   * Translates a relayed request. Release e4e672d3 forwards requests for another node's resources
   * itself, so a relay needs no separate format.
   */
  static Translation outgoing(Relay relay) {
    return translate(
        relay.request(),
        encoded -> Optional.of(RequestCodec.encodeResponse(relay, new Relay.Response(encoded))));
  }

  private static <R> Translation translate(
      AdminRequest<R> request, UnaryOperator<Optional<ByteBuffer>> wrap) {
    EarlierAdminApi.Translation<R> old = new AdminResourceClient().translate(request, "");
    Function<ByteBuffer, R> read = old.response();
    var schema = RequestCodec.responseSchema(request);
    return new Translation(
        old.request(),
        bytes -> {
          try {
            return wrap.apply(Optional.of(schema.encode(read.apply(bytes))));
          } catch (ApiException e) {
            return wrap.apply(Optional.empty());
          }
        });
  }

  /**
   * Translates a balancer request, because the controller does not serve DescribeConfigs. Returns
   * empty for all other requests, which are handled by {@link AdminResourceHandler}.
   */
  static Optional<Translation> incoming(ByteBuffer old) {
    if (old.getShort(old.position()) != ApiKeys.DESCRIBE_CONFIGS.id) {
      return Optional.empty();
    }
    ForwardedRequestCodec.DecodedRequest decoded;
    try {
      decoded = ForwardedRequestCodec.decodeRequest(old.duplicate());
    } catch (RuntimeException e) {
      return Optional.empty(); // logged by the Kafka request handler
    }
    List<String> names = AdminResources.names((DescribeConfigsRequestData) decoded.body());
    short version = decoded.version();
    return AdminResources.isBalance(names)
        ? Optional.of(
            Protocol10Requests.toTyped(
                new AdminRequest.DescribeBalance(),
                report ->
                    ForwardedRequestCodec.response(AdminResources.balance(names, report), version)))
        : Optional.empty();
  }
}
