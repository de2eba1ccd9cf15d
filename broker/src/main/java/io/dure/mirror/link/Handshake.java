package io.dure.mirror.link;

import io.dure.client.SaslLogin;
import io.dure.wire.WireError;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The first requests on a connection to a source, which negotiate the API versions, authenticate
 * and verify the cluster ID. Not thread-safe.
 */
final class Handshake {
  /** Every broker understands version 0, also before authentication. */
  static final SourceLink.Call FIRST =
      call(ApiKeys.API_VERSIONS, 0, 0, new ApiVersionsRequestData());

  private final Optional<SaslLogin> login;
  private final Optional<String> clusterId;
  private ApiVersionsResponseData versions = new ApiVersionsResponseData();
  private ConnectionStage stage = ConnectionStage.VERSIONS;
  private long renewAtMs = Long.MAX_VALUE;

  Handshake(Optional<SaslLogin> login, Optional<String> clusterId) {
    this.login = login;
    this.clusterId = clusterId;
  }

  ConnectionStage stage() {
    return stage;
  }

  /** Returns the time after which the connection should be replaced, before its session expires. */
  long renewAtMs() {
    return renewAtMs;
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

  /** Returns the next request, or empty if the handshake is complete. */
  Optional<SourceLink.Call> onResponse(ApiMessage body, long nowMs) throws LinkFailure {
    return switch (body) {
      case ApiVersionsResponseData response -> Optional.of(onVersions(response));
      case SaslHandshakeResponseData _ -> Optional.of(authenticate(body));
      case SaslAuthenticateResponseData response -> {
        if (response.sessionLifetimeMs() > 0) {
          renewAtMs = nowMs + Math.min(response.sessionLifetimeMs(), Integer.MAX_VALUE) * 4 / 5;
        }
        yield Optional.of(authenticate(body));
      }
      case MetadataResponseData response -> {
        verify(response);
        stage = ConnectionStage.READY;
        yield Optional.empty();
      }
      default -> throw new LinkFailure("the source sent an unexpected response");
    };
  }

  private SourceLink.Call onVersions(ApiVersionsResponseData response) throws LinkFailure {
    if (response.errorCode() != WireError.NONE.code()) {
      throw new LinkFailure(
          "the source rejected the ApiVersions request with " + WireError.of(response.errorCode()));
    }
    versions = response;
    if (versions.apiKeys().find(ApiKeys.METADATA.id) == null) {
      throw new LinkFailure("this is not a listener for clients; use the address of a broker");
    }
    if (login.isEmpty()) {
      return identify();
    }
    stage = ConnectionStage.LOGIN;
    return call(ApiKeys.SASL_HANDSHAKE, 1, 1, login.get().begin());
  }

  @SuppressWarnings("UnusedException") // the source's message could quote the credentials
  private SourceLink.Call authenticate(ApiMessage response) throws LinkFailure {
    SaslLogin sasl = login.orElseThrow();
    try {
      return sasl.onResponse(response)
          .map(request -> call(ApiKeys.SASL_AUTHENTICATE, 0, 2, request))
          .orElseGet(this::identify);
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

  private SourceLink.Call identify() {
    stage = ConnectionStage.IDENTIFY;
    return call(
        ApiKeys.METADATA, 4, 12, new MetadataRequestData().setAllowAutoTopicCreation(false));
  }

  private void verify(MetadataResponseData response) throws LinkFailure {
    if (clusterId.isPresent() && !clusterId.get().equals(response.clusterId())) {
      throw new LinkFailure(
          response.clusterId() == null
              ? "the broker does not report its cluster ID"
              : "the broker belongs to cluster %.64s, but the mirror's source is cluster %s"
                  .formatted(response.clusterId(), clusterId.get()));
    }
  }

  /** The handshake as a whole has a time limit, so its requests have none. */
  private static SourceLink.Call call(
      ApiKeys api, int minVersion, int maxVersion, ApiMessage body) {
    return new SourceLink.Call(api, minVersion, maxVersion, _ -> body, Integer.MAX_VALUE);
  }
}
