package io.dure.broker.config;

import io.dure.broker.config.ConfigTypes.RequestedChange;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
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
    byte type = resource.resourceType();
    String name = resource.resourceName();
    Set<String> seen = new HashSet<>();
    Set<String> withoutValue = new TreeSet<>();
    List<Command.ConfigChange> changes = new ArrayList<>();
    for (AlterableConfig config : resource.configs()) {
      if (!seen.add(config.name())) {
        return RequestedChange.rejected(type, name, "Error due to duplicate config keys");
      }
      if (config.value() == null) {
        withoutValue.add(config.name());
      } else {
        changes.add(new Command.ConfigChange(config.name(), Command.Change.SET, config.value()));
      }
    }
    if (!withoutValue.isEmpty()) {
      return RequestedChange.rejected(
          type, name, "Null value not supported for : " + String.join(",", withoutValue));
    }
    return ConfigTypes.target(type, name)
        .map(
            target -> RequestedChange.of(type, name, new Command.Alteration(target, true, changes)))
        .orElseGet(
            () -> RequestedChange.rejected(type, name, "Unexpected resource type " + type + "."));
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
