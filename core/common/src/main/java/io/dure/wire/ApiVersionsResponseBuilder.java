package io.dure.wire;

import io.dure.base.FeatureRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Builds ApiVersions responses. */
public final class ApiVersionsResponseBuilder {
  private static final short FIRST_VERSION_WITH_LEVEL_0 = 4;

  private ApiVersionsResponseBuilder() {}

  /**
   * Builds a response that advertises the served subset of {@link Apis} and the features.
   *
   * @param supported the features that this node supports
   * @param finalized the cluster's finalized feature levels; features at level 0 are disabled and
   *     omitted
   * @param featuresEpoch increases with every change to the levels; -1 if not yet known
   * @param version the response version
   */
  public static ApiVersionsResponseData announcing(
      Set<ApiKeys> served,
      List<FeatureRange> supported,
      Map<String, Integer> finalized,
      long featuresEpoch,
      short version) {
    var response =
        new ApiVersionsResponseData()
            .setErrorCode(Errors.NONE.code())
            .setApiKeys(announced(served))
            .setFinalizedFeaturesEpoch(featuresEpoch);
    for (FeatureRange levels : supported) {
      // Older clients cannot parse a range that starts at 0 (KAFKA-17492).
      if (version >= FIRST_VERSION_WITH_LEVEL_0 || levels.min() > 0) {
        response
            .supportedFeatures()
            .add(
                new SupportedFeatureKey()
                    .setName(levels.feature())
                    .setMinVersion((short) levels.min())
                    .setMaxVersion((short) levels.max()));
      }
    }
    finalized.forEach((feature, level) -> {
      if (level > 0) {
        response
            .finalizedFeatures()
            .add(
                new FinalizedFeatureKey()
                    .setName(feature)
                    .setMinVersionLevel(level.shortValue())
                    .setMaxVersionLevel(level.shortValue()));
      }
    });
    return response;
  }

  /**
   * Builds the response to a request with an unknown version. It is always encoded in version 0,
   * which every client can parse, and contains the supported ApiVersions versions so that the
   * client can retry.
   */
  public static ApiVersionsResponseData unsupportedVersion() {
    return new ApiVersionsResponseData()
        .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
        .setApiKeys(announced(Set.of(ApiKeys.API_VERSIONS)));
  }

  /**
   * Builds the response to a client that expected a different cluster or node at this address,
   * instructing it to rebootstrap (KIP-1242).
   */
  public static ApiVersionsResponseData rebootstrap() {
    return new ApiVersionsResponseData().setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code());
  }

  private static ApiVersionCollection announced(Set<ApiKeys> served) {
    var announced = new ApiVersionCollection();
    for (Map.Entry<ApiKeys, Apis.Range> api : Apis.table().entrySet()) {
      if (served.contains(api.getKey())) {
        announced.add(
            new ApiVersion()
                .setApiKey(api.getKey().id)
                .setMinVersion(api.getValue().announcedMin())
                .setMaxVersion(api.getValue().max()));
      }
    }
    return announced;
  }
}
