package io.dure.broker.forward;

import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The permissions required by the entries of a forwarded request. The broker that receives a
 * request checks them, because the controller trusts the nodes of its cluster.
 */
@FunctionalInterface
public interface AccessRule<Q extends ApiMessage, R extends ApiMessage> {
  /**
   * The authorized part of a request.
   *
   * @param request empty if no part is authorized, in which case nothing is forwarded
   * @param completed converts the controller's response to the client's response by adding an error
   *     for each part that was not forwarded; receives an empty response if nothing was forwarded
   */
  record Permitted<Q extends ApiMessage, R extends ApiMessage>(
      Optional<Q> request, UnaryOperator<R> completed) {
    public static <Q extends ApiMessage, R extends ApiMessage> Permitted<Q, R> whole(Q request) {
      return new Permitted<>(Optional.of(request), UnaryOperator.identity());
    }

    public Permitted<Q, R> then(UnaryOperator<R> change) {
      return new Permitted<>(request, response -> change.apply(completed.apply(response)));
    }
  }

  Permitted<Q, R> check(Q request, Access access, ClusterImage image);
}
