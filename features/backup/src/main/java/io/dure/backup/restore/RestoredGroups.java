package io.dure.backup.restore;

import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.host.BackupServices;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.group.GroupResponses;
import io.dure.broker.group.GroupShards;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupResponse;
import io.dure.group.OffsetKey;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareRejection;
import io.dure.group.share.ShareResponse;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.BackupRequest.RestoreGroup;
import io.dure.runtime.loop.Async;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores the positions of a restored group at its coordinator. The group may have members, because
 * none of them can read the topics yet. Runs on the home event loop.
 */
public record RestoredGroups(BackupServices services, GroupShards groups) {
  public void registerWith(RequestHandlers peers) {
    services.serve(peers, RestoreGroup.class, this::store);
  }

  private Async<Async.Unit> store(RestoreGroup request) {
    ClusterImage image = services.image();
    List<OffsetToCommit> offsets = new ArrayList<>();
    for (var entry : request.offsets().entrySet()) {
      PartitionId id = entry.getKey();
      // A delayed request must not move a group that has resumed.
      if (image.backup().restoring(id.topic()).isEmpty()) {
        throw retriable("A group coordinator has outdated metadata.");
      }
      var key = OffsetKey.of(image.topic(id.topic()).orElseThrow(), id.index());
      // A consumer that is given a leader epoch of the source would wait for that epoch here.
      offsets.add(
          new OffsetToCommit(key, entry.getValue().offset(), -1, entry.getValue().metadata()));
    }
    String group = request.groupId();
    var states = ShareCommand.statesOf(request.offsets(), request.states());
    Async<Optional<String>> problem =
        request.isShare()
            ? submit(
                    group,
                    new GroupCommand.OfShare<>(
                        new ShareCommand.RestoreOffsets(group, states), image))
                .map(it ->
                    it.response() instanceof ShareResponse.Rejected(ShareRejection rejection)
                        ? Optional.of(rejection.message())
                        : Optional.empty())
            : submit(group, new GroupCommand.RestoreOffsets(group, offsets))
                .map(it -> it.message().filter(_ -> it.error() != WireError.NONE));
    return problem.accept(it ->
        BackupServices.require(
            it.map(text ->
                "Group '%.200s' cannot be restored: %s If this cluster has a group of another type with that ID, the restore continues when that group is deleted. Otherwise, cancel the restore, and repeat it with --without-groups."
                    .formatted(PrintableText.escape(group), text))));
  }

  private <R extends GroupResponse> Async<R> submit(String group, GroupCommand<R> command) {
    Async<CoordinatorReply<R>> sent =
        (done, _) -> groups.submit(group, command, services.home(), done);
    return sent.map(reply -> GroupResponses.either(reply, Optional::of, _ -> Optional.<R>empty()))
        .map(it -> it.orElseThrow(() -> retriable("A group coordinator is not available.")));
  }
}
