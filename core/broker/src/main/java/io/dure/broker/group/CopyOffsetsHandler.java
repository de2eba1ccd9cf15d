package io.dure.broker.group;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.Cluster;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.OffsetKey;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareResponse;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.MirrorsImage;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.MirrorRequest.ListLocalOffsets;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Stores, lists and deletes group offsets for the coordinator of a mirror. A request is accepted
 * only in its own step of the mirror, and only for read-only topics. Thread-safe.
 */
public final class CopyOffsetsHandler {
  private final Cluster cluster;
  private final GroupShards groups;

  public CopyOffsetsHandler(Cluster cluster, GroupShards groups) {
    this.cluster = cluster;
    this.groups = groups;
  }

  public void registerWith(RequestHandlers handlers) {
    handlers.register(
        MirrorRequest.CopyOffsets.class,
        (request, respond) ->
            submit(
                request.groupId(),
                command(request, cluster.image()),
                it -> new PeerRequest.Outcome(it.error().code(), it.message()),
                respond));
    handlers.register(
        MirrorRequest.CopyStartOffsets.class,
        (request, respond) ->
            submit(
                request.copy().groupId(),
                command(request, cluster.image()),
                GroupResponse.OfShare::response,
                respond));
    handlers.register(MirrorRequest.DeleteCopies.class, this::delete);
    handlers.register(MirrorRequest.ListLocalOffsets.class, this::list);
    handlers.register(
        MirrorRequest.DescribeGroup.class,
        (request, respond) ->
            groups.submitDirectly(
                request.groupId(),
                new GroupCommand.DescribeUse(request.groupId(), request.isShare(), cluster.image()),
                reply ->
                    respond.accept(
                        GroupResponses.either(
                            reply,
                            it -> Optional.of(new MirrorRequest.DescribeGroup.Response(it.use())),
                            _ -> Optional.empty()))));
  }

  private void list(
      ListLocalOffsets request, Consumer<Optional<ListLocalOffsets.Response>> respond) {
    command(request, cluster.image())
        .ifPresentOrElse(
            command ->
                groups.submitDirectly(
                    request.shard(),
                    command,
                    reply ->
                        respond.accept(
                            GroupResponses.either(
                                reply, CopyOffsetsHandler::response, _ -> Optional.empty()))),
            () -> respond.accept(Optional.empty()));
  }

  private static Optional<ListLocalOffsets.Response> response(GroupResponse.LocalOffsets found) {
    long count = found.groups().stream().mapToLong(it -> it.offsets().size()).sum();
    return Optional.of(new ListLocalOffsets.Response(found.groups()))
        .filter(_ -> count <= ListLocalOffsets.MAX_OFFSETS);
  }

  private void delete(
      MirrorRequest.DeleteCopies request, Consumer<Optional<PeerRequest.Outcome>> respond) {
    var done = new PeerRequest.Outcome(WireError.NONE.code(), Optional.empty());
    String groupId = request.copy().groupId();
    ClusterImage image = cluster.image();
    if (request.isShare()) {
      submit(groupId, stateDeletion(request, image), _ -> done, respond);
    } else {
      submit(
          groupId,
          command(request.copy(), image).map(GroupCommand.DeleteCopies::new),
          _ -> done,
          respond);
    }
  }

  private <R extends GroupResponse> void submit(
      String groupId,
      Optional<? extends GroupCommand<R>> command,
      Function<R, PeerRequest.Outcome> outcome,
      Consumer<Optional<PeerRequest.Outcome>> respond) {
    if (command.isEmpty()) {
      respond.accept(Optional.of(unavailable(WireError.COORDINATOR_NOT_AVAILABLE)));
      return;
    }
    groups.submitDirectly(
        groupId,
        command.get(),
        reply ->
            respond.accept(
                Optional.of(
                    GroupResponses.either(reply, outcome, CopyOffsetsHandler::unavailable))));
  }

  private static PeerRequest.Outcome unavailable(WireError error) {
    return new PeerRequest.Outcome(error.code(), Optional.empty());
  }

  /** Returns the command for a share group, under the same conditions as for other groups. */
  public static Optional<GroupCommand.OfShare<PeerRequest.Outcome>> command(
      MirrorRequest.CopyStartOffsets request, ClusterImage image) {
    return stateCopy(request, image).map(it -> new GroupCommand.OfShare<>(it, image));
  }

  /** Like {@link #command(MirrorRequest.CopyStartOffsets, ClusterImage)}, for a deletion. */
  public static Optional<GroupCommand.OfShare<ShareResponse.Noted>> stateDeletion(
      MirrorRequest.DeleteCopies request, ClusterImage image) {
    return stateCopy(new MirrorRequest.CopyStartOffsets(request.copy()), image)
        .map(it -> new GroupCommand.OfShare<>(new ShareCommand.DeleteCopies(it), image));
  }

  private static Optional<ShareCommand.CopyOffsets> stateCopy(
      MirrorRequest.CopyStartOffsets request, ClusterImage image) {
    MirrorRequest.CopyOffsets copy = request.copy();
    var states = ShareCommand.statesOf(copy.offsets(), request.states());
    return command(copy, image)
        .map(it ->
            new ShareCommand.CopyOffsets(
                it.groupId(), copy.mirror(), it.step(), states, it.sealed()));
  }

  /** Returns the command for a listing, or empty if the image has another step of the mirror. */
  public static Optional<GroupCommand.ListLocalOffsets> command(
      ListLocalOffsets request, ClusterImage image) {
    return image
        .mirrors()
        .mirror(request.mirror())
        .filter(it -> it.step() == request.step())
        .map(mirror ->
            image.mirrors().topicsOf(mirror).stream()
                .filter(it -> !it.phase().isWritable())
                .map(MirroredTopic::id)
                .collect(Collectors.toSet()))
        .map(GroupCommand.ListLocalOffsets::new);
  }

  /** Returns the command, or empty if either the request or the image is outdated. */
  public static Optional<GroupCommand.CopyOffsets> command(
      MirrorRequest.CopyOffsets request, ClusterImage image) {
    MirrorsImage mirrors = image.mirrors();
    if (mirrors.mirror(request.mirror()).filter(it -> it.step() == request.step()).isEmpty()) {
      return Optional.empty();
    }
    List<GroupCommand.OffsetToCommit> offsets = new ArrayList<>();
    Set<TopicId> sealed = new HashSet<>();
    for (var entry : request.offsets().entrySet()) {
      PartitionId partition = entry.getKey();
      Optional<MirroredTopic> topic =
          mirrors
              .topic(partition.topic())
              .filter(it -> it.mirror().equals(request.mirror()) && !it.phase().isWritable());
      if (topic.isEmpty() || image.partition(partition).isEmpty()) {
        return Optional.empty();
      }
      if (topic.get().phase() == MirrorPhase.SEALING) {
        sealed.add(partition.topic());
      }
      // A consumer that is given a leader epoch of the source would wait for that epoch here.
      offsets.add(
          new GroupCommand.OffsetToCommit(
              OffsetKey.of(image.topic(partition.topic()).orElseThrow(), partition.index()),
              entry.getValue().offset(),
              -1,
              entry.getValue().metadata()));
    }
    return Optional.of(
        new GroupCommand.CopyOffsets(request.groupId(), request.step(), offsets, sealed));
  }
}
