package io.dure.share.api;

import io.dure.broker.coordinator.DeadLetterCycles;
import io.dure.broker.group.GroupResponses;
import io.dure.broker.group.GroupShards;
import io.dure.broker.request.Cluster;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareRejection;
import io.dure.group.share.ShareResponse;
import io.dure.metadata.Access;
import io.dure.metadata.FeatureLevel;
import io.dure.runtime.loop.Loop;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes the requests of clients for share groups and submits their commands. Thread-safe. */
final class ShareCommands {
  private static final Logger LOG = LoggerFactory.getLogger(ShareCommands.class);
  private static final long WARNING_INTERVAL_MS = 60_000;

  private final Cluster cluster;
  private final GroupShards groups;
  private final Loop home;

  /** Confined to {@code home}. */
  private long nextWarningMs = Long.MIN_VALUE;

  ShareCommands(Cluster cluster, GroupShards groups, Loop home) {
    this.cluster = cluster;
    this.groups = groups;
    this.home = home;
  }

  /** Returns the error if share groups are disabled or the client lacks the permission. */
  Optional<ShareRejection> rejection(Access access, AclOperation operation, String groupId) {
    Optional<String> disabled = FeatureLevel.SHARE_GROUPS.rejection(cluster.image());
    if (disabled.isPresent()) {
      home.run(() -> warnDisabled(disabled.get()));
      return Optional.of(new ShareRejection(WireError.UNSUPPORTED_VERSION, disabled.get()));
    }
    return access.allows(operation, ResourceType.GROUP, groupId)
        ? Optional.empty()
        : Optional.of(withoutMessage(WireError.GROUP_AUTHORIZATION_FAILED));
  }

  private void warnDisabled(String remedy) {
    if (cluster.nowMs() >= nextWarningMs) {
      nextWarningMs = cluster.nowMs() + WARNING_INTERVAL_MS;
      LOG.warn("rejected a request for a share group: {}", remedy);
    }
  }

  /** Like {@link #rejection}, but also rejects an empty group ID. */
  Optional<ShareRejection> adminRejection(Access access, AclOperation operation, String groupId) {
    return rejection(access, operation, groupId)
        .or(() ->
            groupId.isEmpty()
                ? Optional.of(withoutMessage(WireError.INVALID_GROUP_ID))
                : Optional.empty());
  }

  /**
   * Submits a command, and calls {@code done} on {@code caller}.
   *
   * @param rejected converts the error of an unavailable coordinator to a response
   */
  <R> void submit(
      String groupId,
      ShareCommand<R> command,
      Function<ShareResponse.Rejected, R> rejected,
      Loop caller,
      Consumer<R> done) {
    groups.submit(
        groupId,
        new GroupCommand.OfShare<>(command, cluster.image()),
        caller,
        reply ->
            done.accept(
                GroupResponses.either(
                    reply,
                    GroupResponse.OfShare::response,
                    error -> rejected.apply(new ShareResponse.Rejected(withoutMessage(error))))));
  }

  /** Runs {@code proceed} unless the group would receive its own dead letters from the topics. */
  void unlessCyclic(
      String groupId,
      List<String> topics,
      Loop caller,
      Consumer<ShareRejection> rejected,
      Runnable proceed) {
    DeadLetterCycles.ofTopics(
        cluster,
        caller,
        groupId,
        topics,
        cycle ->
            cycle
                .map(text -> new ShareRejection(WireError.INVALID_REQUEST, text))
                .ifPresentOrElse(rejected, proceed));
  }

  static ShareRejection withoutMessage(WireError error) {
    return new ShareRejection(error, "");
  }

  /**
   * Returns the message for a response, or null so that the client uses its own. As in Kafka,
   * UNSUPPORTED_VERSION has none; the remedy is logged instead.
   */
  static @Nullable String message(ShareRejection rejection) {
    return rejection.message().isEmpty() || rejection.error() == WireError.UNSUPPORTED_VERSION
        ? null
        : GroupResponses.message(rejection.message());
  }

  /** Like {@link #message}, for the APIs whose clients have no message of their own. */
  static @Nullable String messageOrStandard(ShareRejection rejection) {
    return rejection.message().isEmpty()
        ? standardMessage(rejection.error())
        : GroupResponses.message(rejection.message());
  }

  /** Returns Kafka's message for an error, or null for NONE. */
  static @Nullable String standardMessage(WireError error) {
    return error == WireError.NONE ? null : Errors.forCode(error.code()).message();
  }
}
