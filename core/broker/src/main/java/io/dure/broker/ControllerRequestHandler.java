package io.dure.broker;

import io.dure.base.Rng;
import io.dure.broker.admin.BalanceReports;
import io.dure.broker.config.AlterConfigsApi;
import io.dure.broker.config.IncrementalAlterConfigsApi;
import io.dure.broker.config.UpdateFeaturesApi;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.replica.AlterPartitionReassignmentsApi;
import io.dure.broker.replica.ElectLeadersApi;
import io.dure.broker.replica.UnregisterBrokerApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.security.AlterCredentialsApi;
import io.dure.broker.security.AlterQuotasApi;
import io.dure.broker.security.CreateAclsApi;
import io.dure.broker.security.DeleteAclsApi;
import io.dure.broker.topic.CreatePartitionsApi;
import io.dure.broker.topic.CreateTopicsApi;
import io.dure.broker.topic.DeleteTopicsApi;
import io.dure.broker.txn.AllocateProducerIdsApi;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.MirrorChange;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.BackupRequest;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.ChangeJoinToken;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests that {@link ControllerForwarder} sends to the controller. It converts each
 * request to a command, executes the command, and converts the result to a response. The handler is
 * stateless and only receives requests from nodes of this cluster.
 */
public final class ControllerRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerRequestHandler.class);

  private final BiConsumer<Command, Consumer<Optional<CommandResult>>> controller;
  private final Map<ApiKeys, ForwardedApi<ApiMessage, ApiMessage>> apis = new HashMap<>();

  /**
   * @param controller executes a command; the result is empty if this node is not the active
   *     controller
   */
  public ControllerRequestHandler(
      BiConsumer<Command, Consumer<Optional<CommandResult>>> controller, Rng rng) {
    this.controller = controller;
    serve(new CreateTopicsApi(rng));
    serve(new DeleteTopicsApi());
    serve(new CreatePartitionsApi());
    serve(new AllocateProducerIdsApi());
    serve(new AlterPartitionReassignmentsApi());
    serve(new ElectLeadersApi());
    serve(new UnregisterBrokerApi());
    serve(new IncrementalAlterConfigsApi(Map.of()));
    serve(new AlterConfigsApi(Map.of()));
    serve(new UpdateFeaturesApi());
    serve(new CreateAclsApi());
    serve(new DeleteAclsApi());
    serve(new AlterCredentialsApi());
    serve(new AlterQuotasApi());
  }

  @SuppressWarnings("unchecked") // the codec decodes the body using the same API key
  private <Q extends ApiMessage, R extends ApiMessage> void serve(ForwardedApi<Q, R> api) {
    apis.put(api.key(), (ForwardedApi<ApiMessage, ApiMessage>) api);
  }

  public void registerWith(RequestHandlers handlers) {
    handlers.register(
        PeerRequest.Kafka.class,
        (kafka, respond) ->
            handle(kafka, body -> respond.accept(body.map(PeerRequest.Kafka.Response::new))));
    handlers.register(
        DescribeBalance.class,
        (_, respond) ->
            controller.accept(
                new Command.DescribeBalance(),
                it -> respond.accept(it.flatMap(BalanceReports::of))));
    handlers.register(
        ChangeJoinToken.class,
        (request, respond) ->
            controller.accept(
                new Command.ChangeJoinToken(request.event(), request.token(), request.wallMs()),
                decided -> respond.accept(decided.map(ControllerRequestHandler::tokenResponse))));
    handlers.register(
        PeerRequest.RestoreTopic.class,
        (request, respond) ->
            execute(
                new Command.RestoreTopic(deletion(request.deletion()), request.name()), respond));
    handlers.register(
        PeerRequest.PurgeTopics.class,
        (request, respond) ->
            execute(
                new Command.PurgeTopics(
                    request.deletions().stream().map(ControllerRequestHandler::deletion).toList(),
                    request.cause()),
                respond));
    handlers.register(
        PeerRequest.DecideTeamChange.class,
        (request, respond) ->
            controller.accept(
                new Command.ChangeTeam(request.change()),
                decided -> respond.accept(decided.map(ControllerRequestHandler::teamDecision))));
    handlers.register(
        PeerRequest.DecidePasswordChange.class,
        (request, respond) -> execute(new Command.ChangePassword(request.change()), respond));
    handlers.register(
        BackupRequest.Change.class,
        (request, respond) -> execute(new Command.ChangeBackup(request.change()), respond));
    handlers.register(
        MirrorRequest.Change.class,
        (request, respond) ->
            controller.accept(
                new Command.ChangeMirror(request.change(), request.validateOnly()),
                decided -> respond.accept(decided.map(ControllerRequestHandler::mirrorResult))));
    handlers.register(
        MirrorRequest.UpdatePartitions.class,
        (request, respond) ->
            controller.accept(
                new Command.UpdateMirroredPartitions(request.updates()),
                decided -> respond.accept(decided.flatMap(ControllerRequestHandler::states))));
  }

  private static PeerRequest.TeamDecision teamDecision(CommandResult decided) {
    return new PeerRequest.TeamDecision(
        outcome(decided), decided instanceof CommandResult.TeamDecided it && it.hasChanged());
  }

  private static MirrorChange.Result mirrorResult(CommandResult decided) {
    if (decided instanceof CommandResult.MirrorChanged changed) {
      return new MirrorChange.Result(WireError.NONE.code(), Optional.empty(), changed.problems());
    }
    CommandResult.Result result = ControllerErrors.of(decided);
    return new MirrorChange.Result(result.error().code(), result.message(), List.of());
  }

  private static Optional<MirrorRequest.UpdatePartitions.Response> states(CommandResult decided) {
    return decided instanceof CommandResult.MirroredPartitions partitions
        ? Optional.of(new MirrorRequest.UpdatePartitions.Response(partitions.states()))
        : Optional.empty();
  }

  private static Command.Deletion deletion(PeerRequest.Deletion deletion) {
    return new Command.Deletion(deletion.topic(), deletion.deletedMs());
  }

  private void execute(Command command, Consumer<Optional<PeerRequest.Outcome>> respond) {
    controller.accept(
        command, decided -> respond.accept(decided.map(ControllerRequestHandler::outcome)));
  }

  private static PeerRequest.Outcome outcome(CommandResult decided) {
    CommandResult.Result result =
        decided instanceof CommandResult.DeletedTopicsChanged
                || decided instanceof CommandResult.BackupChanged
                || decided instanceof CommandResult.SecurityChanged
                || decided instanceof CommandResult.TeamDecided
            ? CommandResult.Result.DONE
            : ControllerErrors.of(decided);
    return new PeerRequest.Outcome(result.error().code(), result.message());
  }

  private static ChangeJoinToken.Response tokenResponse(CommandResult decided) {
    CommandResult.Result result =
        decided instanceof CommandResult.SecurityChanged
            ? CommandResult.Result.DONE
            : ControllerErrors.of(decided);
    return new ChangeJoinToken.Response(result.error().code(), result.message());
  }

  private void handle(PeerRequest.Kafka kafka, Consumer<Optional<ByteBuffer>> response) {
    ForwardedRequestCodec.DecodedRequest asked;
    try {
      asked = ForwardedRequestCodec.decodeRequest(kafka.request());
    } catch (RuntimeException e) {
      LOG.warn("failed to parse a request forwarded to the controller", e);
      response.accept(Optional.empty());
      return;
    }
    ForwardedApi<ApiMessage, ApiMessage> api = apis.get(asked.api());
    if (api == null) {
      LOG.warn(
          "the controller received a forwarded {} request, which it does not handle", asked.api());
      response.accept(Optional.empty());
      return;
    }
    Optional<Command> command = command(api, asked);
    if (command.isEmpty()) {
      response.accept(Optional.empty());
      return;
    }
    controller.accept(
        command.get().by(kafka.author()),
        decided -> response.accept(decided.flatMap(a -> response(api, asked, a))));
  }

  /**
   * Returns the command, or empty if the API throws an exception for this request. The exception
   * must not stop this controller, because the client's retry would then stop the next controller
   * as well.
   */
  private static Optional<Command> command(
      ForwardedApi<ApiMessage, ApiMessage> api, ForwardedRequestCodec.DecodedRequest asked) {
    try {
      return Optional.of(api.command(asked.body()));
    } catch (RuntimeException e) {
      LOG.error("failed to convert a {} request to a command", asked.api(), e);
      return Optional.empty();
    }
  }

  private static Optional<ByteBuffer> response(
      ForwardedApi<ApiMessage, ApiMessage> api,
      ForwardedRequestCodec.DecodedRequest asked,
      CommandResult commandResult) {
    try {
      return Optional.of(
          ForwardedRequestCodec.response(
              api.response(asked.body(), commandResult, asked.version()), asked.version()));
    } catch (RuntimeException e) {
      LOG.error("failed to serialize the {} response", asked.api(), e);
      return Optional.empty();
    }
  }
}
