package io.dure.operations;

import io.dure.admin.RegistryClient;
import io.dure.base.NodeId;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.RegistryRequest.ReadRegistry;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the brokers' handlers, which authorize, throttle and audit them. Both methods
 * block, and throw {@link Rejected} if the request is denied, throttled or times out. Thread-safe.
 */
public interface ClusterClient {
  long READ_TIMEOUT_MS = 2_000;

  /** Exceeds the time for which the schema registry waits for an election. */
  long REGISTRY_TIMEOUT_MS = 5_000;

  /** The timeout in a request that changes something. */
  int CHANGE_TIMEOUT_MS = 10_000;

  /** The time to wait for the response to a change. It exceeds the timeouts of the handlers. */
  long RESPONSE_TIMEOUT_MS = 13_000;

  /** Sends a Kafka request. The caller must {@link #check} the error codes of the response. */
  @SuppressWarnings("TypeParameterUnusedInFormals") // the response class of the API
  <R extends ApiMessage> R send(NodeId node, ApiMessage request, int version, long timeoutMs);

  /** Sends an admin request to this broker. */
  <R> R send(AdminRequest<R> request, long timeoutMs);

  /** Returns a client of the built-in schema registry that only reads. */
  default RegistryClient registry() {
    return new RegistryClient(request -> {
      try {
        return send((ReadRegistry) request, REGISTRY_TIMEOUT_MS);
      } catch (Rejected e) {
        if (e.status() != 403) {
          throw e;
        }
        return new Failure(Failure.FORBIDDEN, String.valueOf(e.getMessage()));
      }
    });
  }

  /** Changes the settings of one resource, and throws {@link Rejected} on an error. */
  default void alterConfigs(
      NodeId node, ConfigResource.Type type, String name, List<AlterableConfig> changes) {
    alterConfigs(node, type, name, changes, false);
  }

  default void alterConfigs(
      NodeId node,
      ConfigResource.Type type,
      String name,
      List<AlterableConfig> changes,
      boolean validateOnly) {
    var resource = new AlterConfigsResource().setResourceType(type.id()).setResourceName(name);
    resource.configs().addAll(changes);
    var request = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
    request.resources().add(resource);
    IncrementalAlterConfigsResponseData response = send(node, request, 1, RESPONSE_TIMEOUT_MS);
    var result = response.responses().getFirst();
    check(result.errorCode(), result.errorMessage(), name);
  }

  /**
   * Throws {@link Rejected} if the code is an error.
   *
   * @param resource the name that precedes the message; may be empty
   */
  static void check(short code, @Nullable String message, String resource) {
    WireError error = WireError.of(code);
    if (error != WireError.NONE) {
      throw Rejected.of(
          error, (resource.isEmpty() ? "" : resource + ": ") + error.describe(message));
    }
  }

  /** Thrown if a request is rejected. The message is a human-readable reason. */
  final class Rejected extends RuntimeException {
    private final int status;
    private final @Nullable String code;
    private final long retryAfterSeconds;

    /** Creates a rejection with status 409. */
    public Rejected(String reason) {
      this(409, reason);
    }

    public Rejected(int status, String reason) {
      this(status, null, reason, 0);
    }

    private Rejected(int status, @Nullable String code, String reason, long retryAfterSeconds) {
      super(reason);
      this.status = status;
      this.code = code;
      this.retryAfterSeconds = retryAfterSeconds;
    }

    /** Returns the rejection for a handler's error. */
    public static Rejected of(WireError error, String reason) {
      return of(error.name().endsWith("AUTHORIZATION_FAILED") ? 403 : 409, error.name(), reason);
    }

    /** Returns a rejection with a {@code code}, by which a page explains it in other languages. */
    public static Rejected of(int status, String code, String reason) {
      return new Rejected(status, code, reason, 0);
    }

    /** Rejects a request that exceeds a quota. A delayed request would occupy a request slot. */
    public static Rejected throttled(String principal, String quota, long waitMs) {
      long seconds = Math.ceilDiv(waitMs, 1_000L);
      String reason =
          "the %s quota of %s is exceeded; try again in %d s".formatted(quota, principal, seconds);
      return new Rejected(429, null, reason, seconds);
    }

    /** Returns the kind of rejection, numbered as in HTTP. */
    public int status() {
      return status;
    }

    public Optional<String> code() {
      return Optional.ofNullable(code);
    }

    /** Returns the time for which a quota is exceeded, or 0. */
    public long retryAfterSeconds() {
      return retryAfterSeconds;
    }
  }
}
