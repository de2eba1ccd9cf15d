package io.dure.broker.config;

import io.dure.broker.config.ConfigTypes.RequestedChange;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;

/** IncrementalAlterConfigs (API key 44), for settings that the controller stores. */
public final class IncrementalAlterConfigsApi
    extends ConfigChangeApi<
        IncrementalAlterConfigsRequestData,
        IncrementalAlterConfigsResponseData,
        AlterConfigsResource,
        AlterConfigsResourceResponse> {
  public IncrementalAlterConfigsApi(Map<String, String> staticDefaults) {
    super(staticDefaults);
  }

  @Override
  public ApiKeys key() {
    return ApiKeys.INCREMENTAL_ALTER_CONFIGS;
  }

  @Override
  RequestedChange change(AlterConfigsResource resource) {
    return change(resource, false);
  }

  /** Converts a resource. With {@code replacesAll}, the keys that it omits are deleted. */
  static RequestedChange change(AlterConfigsResource resource, boolean replacesAll) {
    byte type = resource.resourceType();
    String name = resource.resourceName();
    Optional<String> rejection = validateKeys(resource);
    if (rejection.isPresent()) {
      return RequestedChange.rejected(type, name, rejection.get());
    }
    Optional<Command.ConfigTarget> target = ConfigTypes.target(type, name);
    if (target.isEmpty()) {
      return RequestedChange.rejected(type, name, "Unexpected resource type " + type + ".");
    }
    List<Command.ConfigChange> changes = new ArrayList<>();
    for (AlterableConfig config : resource.configs()) {
      Command.Change change = Command.Change.values()[config.configOperation()];
      String value = config.value() == null ? "" : config.value();
      changes.add(new Command.ConfigChange(config.name(), change, value));
    }
    return RequestedChange.of(
        type, name, new Command.Alteration(target.get(), replacesAll, changes));
  }

  /**
   * Returns the reason for rejecting the keys and operations of a resource, or empty if they are
   * well-formed. The meaning of the keys is not checked.
   */
  static Optional<String> validateKeys(AlterConfigsResource resource) {
    Set<String> seen = new HashSet<>();
    Set<String> withoutValue = new TreeSet<>();
    for (AlterableConfig config : resource.configs()) {
      int operation = config.configOperation();
      if (operation < 0 || operation >= Command.Change.values().length) {
        return Optional.of(
            "Unknown operation "
                + operation
                + " for "
                + config.name()
                + ". Valid operations are 0 (SET), 1 (DELETE), 2 (APPEND) and 3 (SUBTRACT).");
      }
      if (!seen.add(config.name())) {
        return Optional.of("Error due to duplicate config keys");
      }
      if (config.value() == null && operation != Command.Change.DELETE.ordinal()) {
        withoutValue.add(config.name());
      }
    }
    return withoutValue.isEmpty()
        ? Optional.empty()
        : Optional.of("Null value not supported for : " + String.join(",", withoutValue));
  }

  @Override
  Collection<AlterConfigsResource> resources(IncrementalAlterConfigsRequestData request) {
    return request.resources();
  }

  @Override
  boolean isValidateOnly(IncrementalAlterConfigsRequestData request) {
    return request.validateOnly();
  }

  @Override
  List<AlterConfigsResourceResponse> results(IncrementalAlterConfigsResponseData response) {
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
    resource
        .configs()
        .removeIf(it ->
            it.configOperation() == Command.Change.SET.ordinal()
                && it.value() != null
                && matches.test(it.name(), it.value()));
  }
}
