package io.dure.broker.config;

import io.dure.broker.config.ConfigTypes.RequestedChange;
import io.dure.controller.api.CommandResult;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** AlterConfigs (API key 33): replaces all settings of a resource with those in the request. */
public final class AlterConfigsApi
    extends ConfigChangeApi<
        AlterConfigsRequestData,
        AlterConfigsResponseData,
        AlterConfigsResource,
        AlterConfigsResourceResponse> {
  public AlterConfigsApi(Map<String, String> staticDefaults) {
    super(staticDefaults);
  }

  @Override
  public ApiKeys key() {
    return ApiKeys.ALTER_CONFIGS;
  }

  @Override
  RequestedChange change(AlterConfigsResource resource) {
    var incremental =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.resourceType())
            .setResourceName(resource.resourceName());
    for (AlterableConfig config : resource.configs()) {
      // The default operation is SET.
      incremental
          .configs()
          .add(
              new IncrementalAlterConfigsRequestData.AlterableConfig()
                  .setName(config.name())
                  .setValue(config.value()));
    }
    return IncrementalAlterConfigsApi.change(incremental, true);
  }

  @Override
  Collection<AlterConfigsResource> resources(AlterConfigsRequestData request) {
    return request.resources();
  }

  @Override
  boolean isValidateOnly(AlterConfigsRequestData request) {
    return request.validateOnly();
  }

  @Override
  List<AlterConfigsResourceResponse> results(AlterConfigsResponseData response) {
    return response.responses();
  }

  @Override
  AlterConfigsResourceResponse result(byte type, String name, CommandResult.Result result) {
    return new AlterConfigsResourceResponse()
        .setResourceType(type)
        .setResourceName(name)
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message().orElse(null));
  }

  @Override
  short errorCode(AlterConfigsResourceResponse result) {
    return result.errorCode();
  }

  @Override
  void removeIf(AlterConfigsResource resource, BiPredicate<String, String> matches) {
    resource.configs().removeIf(it -> it.value() != null && matches.test(it.name(), it.value()));
  }
}
