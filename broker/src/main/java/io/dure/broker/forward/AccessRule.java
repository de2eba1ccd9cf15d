package io.dure.broker.forward;

import io.dure.broker.request.Access;
import io.dure.broker.request.Denial;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The rights that clients need for the requests of one forwarded API. The broker that receives a
 * request checks them, as the controller trusts the nodes of its cluster.
 */
@FunctionalInterface
public interface AccessRule<Q extends ApiMessage, R extends ApiMessage> {
  /**
   * The part of a request that the client has the rights for.
   *
   * @param request empty if there is no such part; then nothing is forwarded
   * @param completed turns the controller's response into the client's, with an error for each part
   *     that was not forwarded; gets an empty response if nothing was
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

  /** The rule of an API whose requests need one operation on the cluster. */
  static <Q extends ApiMessage, R extends ApiMessage> AccessRule<Q, R> onCluster(
      AclOperation operation, ForwardedApi<Q, R> api) {
    return (request, access, image) ->
        Denial.onCluster(access, operation)
            .map(denial ->
                new Permitted<Q, R>(
                    Optional.empty(), _ -> api.refused(request, denial.error(), denial.text())))
            .orElseGet(() -> Permitted.whole(request));
  }
}
