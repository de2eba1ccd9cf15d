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

/** Builds the responses to ApiVersions. */
public final class ApiVersionsResponseBuilder {
  private static final short FIRST_VERSION_WITH_LEVEL_0 = 4;

  private ApiVersionsResponseBuilder() {}

  /**
   * Announces the served part of {@link Apis} and the features.
   *
   * @param supported the features that this node supports
   * @param inForce the feature levels of the cluster; features with level 0 are off and left out
   * @param featuresEpoch rises with every change of the levels; -1 if it is not known yet
   * @param version the version of the response
   */
  public static ApiVersionsResponseData announcing(
      Set<ApiKeys> served,
      List<FeatureRange> supported,
      Map<String, Integer> inForce,
      long featuresEpoch,
      short version) {
    var response =
        new ApiVersionsResponseData()
            .setErrorCode(Errors.NONE.code())
            .setApiKeys(announced(served))
            .setFinalizedFeaturesEpoch(featuresEpoch);
    for (FeatureRange levels : supported) {
      // Older clients cannot read a range that begins with 0 (KAFKA-17492).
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
    inForce.forEach((feature, level) -> {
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
   * The response to a request of an unknown version. It is always encoded in version 0, which every
   * client can read, and contains the supported versions of ApiVersions, so that the client can ask
   * again.
   */
  public static ApiVersionsResponseData unsupportedVersion() {
    return new ApiVersionsResponseData()
        .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
        .setApiKeys(announced(Set.of(ApiKeys.API_VERSIONS)));
  }

  /**
   * The response to a client that expected another cluster or node at this address (KIP-1242): it
   * should bootstrap again.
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
