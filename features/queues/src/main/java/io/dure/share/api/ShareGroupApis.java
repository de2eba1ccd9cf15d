package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;

import io.dure.broker.audit.GroupChanges;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.group.GroupResponses;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.LeaveForwarding;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareResponse;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The coordinator's APIs for share groups, for clients and for partition leaders. Thread-safe. */
public final class ShareGroupApis {
  private final Cluster cluster;
  private final GroupShards groups;
  private final Loop home;

  /**
   * Creates the APIs.
   *
   * @param home the event loop that collects the results of several coordinators
   */
  public ShareGroupApis(Cluster cluster, GroupShards groups, Loop home) {
    this.cluster = cluster;
    this.groups = groups;
    this.home = home;
  }

  /** Adds the handlers for the requests of clients. */
  public void addTo(Operations table) {
    var commands = new ShareCommands(cluster, groups, home);
    table
        .traffic(
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            group(READ).and(topic(DESCRIBE)),
            new LeaveForwarding<>(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                new ShareGroupHeartbeatHandler(commands),
                cluster,
                beat -> beat.memberEpoch() < 0,
                ShareGroupHeartbeatRequestData::groupId,
                ShareGroupHeartbeatResponseData::errorCode))
        .read(
            ApiKeys.SHARE_GROUP_DESCRIBE,
            group(DESCRIBE).and(topic(DESCRIBE)),
            new ShareGroupDescribeHandler(commands))
        .change(
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            group(READ).and(topic(READ)),
            GroupChanges::shareOffsetsReset,
            new AlterShareGroupOffsetsHandler(cluster, commands))
        .change(
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            group(DELETE).and(topic(READ)),
            GroupChanges::shareOffsetsDeleted,
            new DeleteShareGroupOffsetsHandler(cluster, commands));
  }

  /** Registers the handlers for the requests of other nodes that concern the stored state. */
  public void registerWith(RequestHandlers handlers) {
    Function<WireError, ShareRequest.Stored> notRead =
        error -> new ShareRequest.Stored(error.code(), Optional.empty(), List.of(), false);
    Function<WireError, ShareRequest.Written> notWritten =
        error -> new ShareRequest.Written(error.code(), false);
    handlers.register(
        ShareRequest.Open.class,
        (it, respond) -> submit(it.key().groupId(), new ShareCommand.Open(it), notRead, respond));
    handlers.register(
        ShareRequest.ReadPages.class,
        (it, respond) ->
            submit(it.key().groupId(), new ShareCommand.ReadPages(it), notRead, respond));
    handlers.register(
        ShareRequest.Write.class,
        (it, respond) ->
            submit(it.key().groupId(), new ShareCommand.Write(it), notWritten, respond));
    handlers.register(
        ShareRequest.Verify.class,
        (it, respond) ->
            submit(it.key().groupId(), new ShareCommand.Verify(it), notWritten, respond));
    handlers.register(
        ShareRequest.ListStarts.class,
        (it, respond) ->
            groups.submit(
                it.shard(),
                new GroupCommand.OfShare<>(new ShareCommand.ListStarts(), cluster.image()),
                home,
                reply ->
                    respond.accept(
                        GroupResponses.either(
                            reply,
                            found -> Optional.of(found.response()),
                            _ -> Optional.empty()))));
    handlers.register(
        ShareRequest.ExportState.class,
        (it, respond) ->
            submit(
                it.groupId(),
                new ShareCommand.Export(it.groupId()),
                error -> new ShareRequest.ExportState.Response(error.code(), Map.of(), List.of()),
                respond));
    handlers.register(
        ShareRequest.ListSummaries.class,
        (it, respond) ->
            submit(
                it.groupId(),
                new ShareCommand.ListSummaries(it.groupId()),
                error -> new ShareRequest.ListSummaries.Response(error.code(), Map.of()),
                respond));
  }

  private <R> void submit(
      String groupId,
      ShareCommand<R> command,
      Function<WireError, R> unavailable,
      Consumer<Optional<R>> respond) {
    groups.submitDirectly(
        groupId,
        new GroupCommand.OfShare<>(command, cluster.image()),
        reply ->
            respond.accept(
                Optional.of(
                    GroupResponses.either(reply, GroupResponse.OfShare::response, unavailable))));
  }

  /**
   * Lists the stored summaries of all share groups whose coordinators are on this node, and calls
   * {@code done} on {@code caller}. Coordinators that are still loading are omitted.
   */
  public void localSummaries(Loop caller, Consumer<Map<ShareKey, ShareSummary>> done) {
    home.run(() -> {
      var summaries = new HashMap<ShareKey, ShareSummary>();
      var completionCounter = new CompletionCounter(() -> Loop.reply(caller, done, summaries));
      var command =
          new GroupCommand.OfShare<>(new ShareCommand.ListAllSummaries(), cluster.image());
      for (int partition : groups.localPartitions()) {
        completionCounter.open();
        groups.submit(
            partition,
            command,
            home,
            reply -> {
              if (reply
                  instanceof
                  CoordinatorReply.Answered<GroupResponse.OfShare<ShareResponse.Summaries>> it) {
                summaries.putAll(it.response().response().summaries());
              }
              completionCounter.close();
            });
      }
      completionCounter.close();
    });
  }
}
