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
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;

/** IncrementalAlterConfigs (API key 44), for settings that the controller stores. */
public final class IncrementalAlterConfigsApi
    implements ForwardedApi<
        IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> {
  private static final int TIMEOUT_MS = 30_000;

  @Override
  public ApiKeys key() {
    return ApiKeys.INCREMENTAL_ALTER_CONFIGS;
  }

  @Override
  public Command command(IncrementalAlterConfigsRequestData request) {
    return ConfigTypes.command(requested(request), request.validateOnly());
  }

  private static List<RequestedChange> requested(IncrementalAlterConfigsRequestData request) {
    List<RequestedChange> requested = new ArrayList<>();
    for (AlterConfigsResource resource : request.resources()) {
      requested.add(requested(resource));
    }
    return ConfigTypes.rejectDuplicates(requested);
  }

  private static RequestedChange requested(AlterConfigsResource resource) {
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
    return RequestedChange.of(type, name, new Command.Alteration(target.get(), false, changes));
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
  public IncrementalAlterConfigsResponseData response(
      IncrementalAlterConfigsRequestData request, CommandResult commandResult, short version) {
    List<RequestedChange> requested = requested(request);
    List<CommandResult.Result> results = ConfigTypes.results(requested, commandResult);
    var response = new IncrementalAlterConfigsResponseData();
    for (int i = 0; i < results.size(); i++) {
      response
          .responses()
          .add(result(requested.get(i).type(), requested.get(i).name(), results.get(i)));
    }
    return response;
  }

  static AlterConfigsResourceResponse result(byte type, String name, CommandResult.Result result) {
    return new AlterConfigsResourceResponse()
        .setResourceType(type)
        .setResourceName(name)
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message().orElse(null));
  }

  @Override
  public IncrementalAlterConfigsResponseData rejected(
      IncrementalAlterConfigsRequestData request, WireError error, String reason) {
    return response(
        request,
        new CommandResult.Rejected(new CommandResult.Result(error, Optional.of(reason))),
        (short) 0);
  }

  /** Requires ALTER_CONFIGS on each topic and group, and on the cluster for all other resources. */
  @Override
  public AccessRule<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData>
      accessRule() {
    return new EntryRule<>(
        IncrementalAlterConfigsRequestData::resources,
        resource -> new ConfigTypes.Key(resource.resourceType(), resource.resourceName()),
        IncrementalAlterConfigsApi::denial,
        IncrementalAlterConfigsResponseData::responses);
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
            result(
                type, name, new CommandResult.Result(denial.error(), Optional.of(denial.text()))));
  }

  @Override
  public int timeoutMs(IncrementalAlterConfigsRequestData request) {
    return TIMEOUT_MS;
  }

  @Override
  public boolean isVisible(
      IncrementalAlterConfigsRequestData request,
      IncrementalAlterConfigsResponseData response,
      ClusterImage image) {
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
