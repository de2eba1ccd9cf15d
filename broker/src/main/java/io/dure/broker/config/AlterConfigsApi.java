package io.dure.broker.config;

import io.dure.broker.config.ConfigTypes.RequestedChange;
import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.EntryRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.Access;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;

/** AlterConfigs (API key 33): replaces all settings of a resource with those in the request. */
public final class AlterConfigsApi
    implements ForwardedApi<AlterConfigsRequestData, AlterConfigsResponseData> {
  private static final int TIMEOUT_MS = 30_000;

  @Override
  public ApiKeys key() {
    return ApiKeys.ALTER_CONFIGS;
  }

  @Override
  public Command command(AlterConfigsRequestData request) {
    return ConfigTypes.command(requested(request), request.validateOnly());
  }

  private static List<RequestedChange> requested(AlterConfigsRequestData request) {
    List<RequestedChange> requested = new ArrayList<>();
    for (AlterConfigsResource resource : request.resources()) {
      requested.add(requested(resource));
    }
    return ConfigTypes.rejectDuplicates(requested);
  }

  private static RequestedChange requested(AlterConfigsResource resource) {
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
  public AlterConfigsResponseData response(
      AlterConfigsRequestData request, CommandResult commandResult, short version) {
    List<RequestedChange> requested = requested(request);
    List<CommandResult.Result> results = ConfigTypes.results(requested, commandResult);
    var response = new AlterConfigsResponseData();
    for (int i = 0; i < results.size(); i++) {
      response
          .responses()
          .add(
              new AlterConfigsResourceResponse()
                  .setResourceType(requested.get(i).type())
                  .setResourceName(requested.get(i).name())
                  .setErrorCode(results.get(i).error().code())
                  .setErrorMessage(results.get(i).message().orElse(null)));
    }
    return response;
  }

  @Override
  public AlterConfigsResponseData rejected(
      AlterConfigsRequestData request, WireError error, String reason) {
    return response(
        request,
        new CommandResult.Rejected(new CommandResult.Result(error, Optional.of(reason))),
        (short) 0);
  }

  /** Requires ALTER_CONFIGS on each topic and group, and on the cluster for all other resources. */
  @Override
  public AccessRule<AlterConfigsRequestData, AlterConfigsResponseData> accessRule() {
    return new EntryRule<>(
        AlterConfigsRequestData::resources,
        resource -> new ConfigTypes.Key(resource.resourceType(), resource.resourceName()),
        AlterConfigsApi::denial,
        AlterConfigsResponseData::responses);
  }

  /** Authorizes an entry. Malformed entries are skipped because they are rejected anyway. */
  private static Optional<AlterConfigsResourceResponse> denial(
      AlterConfigsResource resource, Access access) {
    byte type = resource.resourceType();
    String name = resource.resourceName();
    return requested(resource)
        .alteration()
        .flatMap(_ -> ConfigTypes.denial(access, AclOperation.ALTER_CONFIGS, type, name))
        .map(denial ->
            new AlterConfigsResourceResponse()
                .setResourceType(type)
                .setResourceName(name)
                .setErrorCode(denial.error().code())
                .setErrorMessage(denial.text()));
  }

  @Override
  public int timeoutMs(AlterConfigsRequestData request) {
    return TIMEOUT_MS;
  }

  @Override
  public boolean isVisible(
      AlterConfigsRequestData request, AlterConfigsResponseData response, ClusterImage image) {
    List<RequestedChange> requested = requested(request);
    for (int i = 0; i < requested.size() && !request.validateOnly(); i++) {
      boolean done = response.responses().get(i).errorCode() == WireError.NONE.code();
      if (done && !ConfigTypes.isVisible(requested.get(i), image)) {
        return false;
      }
    }
    return true;
  }
}
