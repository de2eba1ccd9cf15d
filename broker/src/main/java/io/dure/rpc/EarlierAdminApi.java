package io.dure.rpc;

import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * A service that lets a client send admin requests to a broker of an earlier release, which closes
 * the connection when it receives the admin API's key.
 */
public interface EarlierAdminApi {
  /**
   * @param request a Kafka protocol request, with its header
   * @param response decodes the response after its correlation ID; throws if the response is an
   *     error
   */
  record Translation<R>(ByteBuffer request, Function<ByteBuffer, R> response) {}

  /**
   * Translates the request. Throws Kafka's {@code UnsupportedVersionException} if the earlier
   * release has no such request.
   */
  <R> Translation<R> translate(AdminRequest<R> request, String clientId);
}
