package io.dure.mirror.link;

import io.dure.client.SaslLogin;
import io.dure.wire.WireError;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The first requests on a connection to a source, which negotiate the API versions, authenticate
 * and verify the cluster ID. Not thread-safe.
 */
final class Handshake {
  /** The time for which an unused session outlives its renewal time. */
  private static final int GRACE_MS = 1_000;

  private final SourceSocket socket;
  private final ApiVersionsResponseData versions;

  /** The time after which the socket should be replaced, before its session expires. */
  private long renewAtMs = Long.MAX_VALUE;

  private boolean used;

  private Handshake(SourceSocket socket, ApiVersionsResponseData versions) {
    this.socket = socket;
    this.versions = versions;
  }

  /** Makes a connected socket ready for requests. Blocks. */
  static Handshake perform(
      SourceSocket socket, Optional<SaslLogin> login, Optional<String> clusterId)
      throws IOException {
    var handshake = new Handshake(socket, readVersions(socket));
    if (login.isPresent()) {
      handshake.authenticate(login.get());
    }
    handshake.identify(clusterId);
    socket.enter(ConnectionStage.READY);
    return handshake;
  }

  /** Notes that the session has carried a request. */
  void markUsed() {
    used = true;
  }

  /** Returns whether the SASL session ends soon. Every session carries at least one request. */
  boolean isExpiring(long nowMs) {
    return nowMs - (used ? 0 : GRACE_MS) >= renewAtMs;
  }

  /** Returns the highest version of the request that the source supports. */
  short version(SourceLink.Call call) throws LinkFailure {
    ApiVersionsResponseData.ApiVersion offered = versions.apiKeys().find(call.api().id);
    if (offered == null || offered.maxVersion() < call.minVersion()) {
      throw new LinkFailure(
          "the source does not support %s version %d; a mirror requires Kafka 2.8 or later"
              .formatted(call.api().name, call.minVersion()));
    }
    int version =
        Math.min(Math.min(call.maxVersion(), offered.maxVersion()), call.api().latestVersion());
    if (version < offered.minVersion()) {
      throw new LinkFailure(
          "the source requires %s version %d or later; upgrade this cluster"
              .formatted(call.api().name, offered.minVersion()));
    }
    return (short) version;
  }

  private static ApiVersionsResponseData readVersions(SourceSocket socket) throws IOException {
    socket.enter(ConnectionStage.VERSIONS);
    // Every broker understands version 0, also before authentication.
    SourceLink.Call call = call(ApiKeys.API_VERSIONS, 0, 0, new ApiVersionsRequestData());
    var response = (ApiVersionsResponseData) socket.exchange(call, (short) 0);
    if (response.errorCode() != WireError.NONE.code()) {
      throw new LinkFailure(
          "the source rejected the ApiVersions request with " + WireError.of(response.errorCode()));
    }
    if (response.apiKeys().find(ApiKeys.METADATA.id) == null) {
      throw new LinkFailure("this is not a listener for clients; use the address of a broker");
    }
    return response;
  }

  private void authenticate(SaslLogin sasl) throws IOException {
    socket.enter(ConnectionStage.LOGIN);
    Optional<ApiMessage> request =
        next(sasl, exchange(call(ApiKeys.SASL_HANDSHAKE, 1, 1, sasl.begin())));
    while (request.isPresent()) {
      var response =
          (SaslAuthenticateResponseData)
              exchange(call(ApiKeys.SASL_AUTHENTICATE, 0, 2, request.get()));
      if (response.sessionLifetimeMs() > 0) {
        renewAtMs =
            NetworkLink.nowMs() + Math.min(response.sessionLifetimeMs(), Integer.MAX_VALUE) * 4 / 5;
      }
      request = next(sasl, response);
    }
  }

  @SuppressWarnings("UnusedException") // the source's message could quote the credentials
  private static Optional<ApiMessage> next(SaslLogin sasl, ApiMessage response) throws LinkFailure {
    try {
      return sasl.onResponse(response);
    } catch (SaslLogin.Failure e) {
      throw new LinkFailure(
          switch (e.reason()) {
            case NO_SASL ->
                "the listener does not use SASL; set security.protocol to SSL or PLAINTEXT";
            case MECHANISM ->
                "the source does not enable this SASL mechanism; set sasl.mechanism to one of "
                    + e.getMessage();
            case CREDENTIALS ->
                sasl.mechanism().equals("OAUTHBEARER")
                    ? "authentication failed: the source rejected the OAuth token; check its scope and audience"
                    : "authentication failed: the source rejected the username or password";
            case CHALLENGE -> "authentication failed: " + e.getMessage();
          });
    }
  }

  private void identify(Optional<String> clusterId) throws IOException {
    socket.enter(ConnectionStage.IDENTIFY);
    var request = new MetadataRequestData().setAllowAutoTopicCreation(false);
    var response = (MetadataResponseData) exchange(call(ApiKeys.METADATA, 4, 12, request));
    if (clusterId.isPresent() && !clusterId.get().equals(response.clusterId())) {
      throw new LinkFailure(
          response.clusterId() == null
              ? "the broker does not report its cluster ID"
              : "the broker belongs to cluster %.64s, but the mirror's source is cluster %s"
                  .formatted(response.clusterId(), clusterId.get()));
    }
  }

  private ApiMessage exchange(SourceLink.Call call) throws IOException {
    return socket.exchange(call, version(call));
  }

  /** The handshake as a whole has a time limit, so its requests have none. */
  private static SourceLink.Call call(
      ApiKeys api, int minVersion, int maxVersion, ApiMessage body) {
    return new SourceLink.Call(api, minVersion, maxVersion, _ -> body, Integer.MAX_VALUE);
  }
}
