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

/** Translates the admin requests between this node and a node of the previous release. */
final class AdminPeerRequests {
  private AdminPeerRequests() {}

  /** An error becomes an empty response. */
  static <R> Translation outgoing(AdminRequest<R> request) {
    return translate(request, encoded -> encoded);
  }

  /** That release forwards a resource of another node, so a relay needs no form of its own. */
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
   * Translates a request for the balancer, because the controller serves no DescribeConfigs. Empty
   * for all other requests, which {@link AdminResourceHandler} receives.
   */
  static Optional<Translation> incoming(ByteBuffer old) {
    if (old.getShort(old.position()) != ApiKeys.DESCRIBE_CONFIGS.id) {
      return Optional.empty();
    }
    ForwardedRequestCodec.Asked asked;
    try {
      asked = ForwardedRequestCodec.asked(old.duplicate());
    } catch (RuntimeException e) {
      return Optional.empty(); // the handler of Kafka's requests logs it
    }
    List<String> names = AdminResources.names((DescribeConfigsRequestData) asked.body());
    short version = asked.version();
    return AdminResources.isBalance(names)
        ? Optional.of(
            Protocol10Requests.toTyped(
                new AdminRequest.DescribeBalance(),
                report ->
                    ForwardedRequestCodec.response(AdminResources.balance(names, report), version)))
        : Optional.empty();
  }
}
