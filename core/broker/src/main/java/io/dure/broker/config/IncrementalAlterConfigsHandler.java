package io.dure.broker.config;

import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Loggers;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;

/**
 * IncrementalAlterConfigs (API key 44). Log levels are local to this process and are set here. All
 * other changes are forwarded to the controller.
 */
public final class IncrementalAlterConfigsHandler
    implements Handler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> {
  private static final String ROOT = "root";

  private final IncrementalAlterConfigsApi api;
  private final Cluster cluster;
  private final ForwardingHandler<
          IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData>
      controller;
  private final Loggers loggers;

  public IncrementalAlterConfigsHandler(
      IncrementalAlterConfigsApi api, Cluster cluster, Loggers loggers) {
    this.api = api;
    this.cluster = cluster;
    this.controller = ForwardingHandler.of(api, cluster);
    this.loggers = loggers;
  }

  @Override
  public void handle(
      IncrementalAlterConfigsRequestData request,
      RequestContext context,
      Reply<IncrementalAlterConfigsResponseData> reply) {
    List<AlterConfigsResource> loggerResources = new ArrayList<>();
    var rest = new IncrementalAlterConfigsRequestData().setValidateOnly(request.validateOnly());
    for (AlterConfigsResource resource : request.resources()) {
      if (resource.resourceType() == ConfigTypes.BROKER_LOGGER) {
        loggerResources.add(resource);
      } else {
        rest.resources().add(resource.duplicate());
      }
    }
    List<AlterConfigsResourceResponse> done = new ArrayList<>();
    for (AlterConfigsResource resource : loggerResources) {
      boolean repeated =
          loggerResources.stream()
                  .filter(r -> r.resourceName().equals(resource.resourceName()))
                  .count()
              > 1;
      CommandResult.Result result =
          repeated
              ? rejected(WireError.INVALID_REQUEST, "Each resource must appear at most once.")
              : alter(resource, request.validateOnly(), context.access());
      done.add(api.result(resource.resourceType(), resource.resourceName(), result));
    }
    if (rest.resources().isEmpty()) {
      reply.send(new IncrementalAlterConfigsResponseData().setResponses(done));
      return;
    }
    controller.forward(
        rest,
        context,
        response -> {
          response.responses().addAll(done);
          reply.send(response);
        });
  }

  private static CommandResult.Result rejected(WireError error, String reason) {
    return new CommandResult.Result(error, Optional.of(reason));
  }

  private CommandResult.Result alter(
      AlterConfigsResource resource, boolean validateOnly, Access access) {
    Optional<String> malformed = IncrementalAlterConfigsApi.validateKeys(resource);
    if (malformed.isPresent()) {
      return rejected(WireError.INVALID_REQUEST, malformed.get());
    }
    Optional<Denial> denial = Denial.onCluster(access, AclOperation.ALTER_CONFIGS);
    if (denial.isPresent()) {
      return rejected(denial.get().error(), denial.get().text());
    }
    String self = Integer.toString(cluster.self().value());
    if (!resource.resourceName().equals(self)) {
      return rejected(
          WireError.INVALID_REQUEST,
          "Unexpected broker id, expected %s, but received %s"
              .formatted(self, resource.resourceName()));
    }
    Map<String, String> known = loggers.levels();
    for (AlterableConfig config : resource.configs()) {
      Optional<CommandResult.Result> rejection = rejection(config, known);
      if (rejection.isPresent()) {
        return rejection.get();
      }
    }
    if (!validateOnly) {
      for (AlterableConfig config : resource.configs()) {
        if (change(config) == Command.Change.SET) {
          loggers.set(config.name(), config.value());
        } else {
          loggers.unset(config.name());
        }
      }
    }
    return CommandResult.Result.DONE;
  }

  private static Command.Change change(AlterableConfig config) {
    return Command.Change.values()[config.configOperation()];
  }

  private static Optional<CommandResult.Result> rejection(
      AlterableConfig config, Map<String, String> known) {
    if (!known.containsKey(config.name())) {
      return Optional.of(
          rejected(
              WireError.INVALID_CONFIG,
              "Logger "
                  + config.name()
                  + " does not exist! Describe the broker's loggers to list the valid names."));
    }
    return switch (change(config)) {
      case SET ->
          Loggers.allowed().contains(config.value())
              ? Optional.empty()
              : Optional.of(
                  rejected(
                      WireError.INVALID_CONFIG,
                      "Cannot set the log level of %s to %s as it is not a supported log level. Valid log levels are %s"
                          .formatted(
                              config.name(),
                              config.value(),
                              String.join(", ", Loggers.allowed()))));
      case DELETE ->
          config.name().equals(ROOT)
              ? Optional.of(
                  rejected(
                      WireError.INVALID_REQUEST,
                      "Removing the log level of the root logger is not allowed"))
              : Optional.empty();
      case APPEND, SUBTRACT ->
          Optional.of(
              rejected(
                  WireError.INVALID_REQUEST,
                  change(config) + " operation is not allowed for the BROKER_LOGGER resource"));
    };
  }
}
