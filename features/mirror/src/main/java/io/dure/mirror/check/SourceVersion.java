package io.dure.mirror.check;

import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceRequests;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Estimates the Kafka release of a source from its API versions. */
final class SourceVersion {
  /** Returns the releases, or empty for a release before 2.8. */
  static final SourceRequests.Query<Optional<String>> QUERY =
      new SourceRequests.Query<>(
          ApiKeys.API_VERSIONS,
          0,
          4,
          _ ->
              new ApiVersionsRequestData()
                  .setClientSoftwareName("dure")
                  .setClientSoftwareVersion("1"),
          response -> new SourceResult.Ok<>(of((ApiVersionsResponseData) response.body())));

  private SourceVersion() {}

  private static Optional<String> of(ApiVersionsResponseData versions) {
    int fetch = max(versions, ApiKeys.FETCH);
    if (fetch < 12 || max(versions, ApiKeys.METADATA) < 10) {
      return Optional.empty();
    }
    if (versions.supportedFeatures().stream().anyMatch(it -> it.name().startsWith("dure."))) {
      return Optional.of("Dure");
    }
    return Optional.of(
        switch (fetch) {
          case 12 -> max(versions, ApiKeys.OFFSET_FETCH) < 8 ? "2.8" : "3.0";
          case 13, 14 -> "3.1 to 3.4";
          case 15 -> "3.5 or 3.6";
          case 16 -> "3.7 or 3.8";
          case 17 -> "3.9 or 4.0";
          default -> "4.1 or later";
        });
  }

  private static int max(ApiVersionsResponseData versions, ApiKeys api) {
    ApiVersionsResponseData.ApiVersion range = versions.apiKeys().find(api.id);
    return range == null ? -1 : range.maxVersion();
  }
}
