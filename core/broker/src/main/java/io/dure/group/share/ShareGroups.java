package io.dure.group.share;

import io.dure.rpc.ShareRequest;
import io.dure.share.core.ShareDefaults;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Handles the commands for the share groups of a shard. */
public final class ShareGroups {
  /** Kafka's name for the group type and the protocol type. */
  public static final String TYPE = "share";

  /** The errors after which a member rejoins, or a partition leader discards its state. */
  private static final Set<WireError> FENCING_ERRORS =
      Set.of(
          WireError.GROUP_ID_NOT_FOUND,
          WireError.UNKNOWN_MEMBER_ID,
          WireError.FENCED_MEMBER_EPOCH,
          WireError.GROUP_MAX_SIZE_REACHED,
          WireError.FENCED_STATE_EPOCH);

  private final ShareTable table;
  private final ShareMembership membership;
  private final IsolatedMembers isolated = new IsolatedMembers();
  private final DeliveryStore store;
  private final ShareOffsets offsets;
  private final StateCopies copies;

  /**
   * Creates the rules for the groups in {@code table}.
   *
   * @param maxSubscriptionBytes the maximum total size of a member's topic names
   */
  public ShareGroups(ShareTable table, ShareDefaults defaults, int maxSubscriptionBytes) {
    this.table = table;
    membership = new ShareMembership(table, defaults, maxSubscriptionBytes);
    store = new DeliveryStore(table, isolated);
    offsets = new ShareOffsets(table, store);
    copies = new StateCopies(table, offsets, store);
  }

  /** Processes a command. Expired members do not block a change by an operator. */
  @SuppressWarnings("unchecked") // the command type determines the response type
  public <R> R decide(ShareCommand<R> command, ShareContext context) {
    Object response =
        switch (command) {
          case ShareCommand.Write c -> store.write(c.request(), context);
          case ShareCommand.Verify c -> store.verify(c.request());
          case ShareCommand.Open c -> store.open(c.request(), context);
          case ShareCommand.ReadPages c -> store.readPages(c.request());
          case ShareCommand.Heartbeat c -> membership.heartbeat(c, context);
          case ShareCommand.ConnectionLost c -> membership.connectionLost(c, context);
          case ShareCommand.Describe c -> membership.describe(c.groupId(), context);
          case ShareCommand.ListSummaries c -> offsets.list(c.groupId(), context.image());
          case ShareCommand.Export c -> offsets.export(c.groupId(), context.image());
          case ShareCommand.ListStarts _ -> offsets.listStarts(context.image());
          case ShareCommand.ListAllSummaries _ -> offsets.listAll(context.image());
          case ShareCommand.AlterOffsets c -> {
            membership.vacate(c.groupId(), context);
            yield offsets.alter(c, context);
          }
          case ShareCommand.RestoreOffsets c -> offsets.restore(c, context);
          case ShareCommand.CopyOffsets c -> {
            membership.removeExpired(context);
            yield copies.copy(c, context);
          }
          case ShareCommand.DeleteCopies c -> copies.delete(c.copy(), context);
          case ShareCommand.DeleteOffsets c -> {
            membership.vacate(c.groupId(), context);
            yield offsets.delete(c, context);
          }
        };
    return (R) response;
  }

  /** Returns whether only the current coordinator may send this response to a command. */
  public static boolean fences(Object response) {
    WireError error =
        switch (response) {
          case ShareRequest.Written written -> WireError.of(written.errorCode());
          case ShareRequest.Stored stored -> WireError.of(stored.errorCode());
          case ShareResponse.Rejected rejected -> rejected.rejection().error();
          default -> WireError.NONE;
        };
    // A former coordinator may not know a queue, whose records retention would then delete.
    return FENCING_ERRORS.contains(error) || response instanceof ShareRequest.ListStarts.Response;
  }

  /** Finishes the replay, and gives every member a full session. */
  public void resume(ShareContext context) {
    membership.resume(context);
  }

  /** Removes the members whose session has expired. An empty group never expires. */
  public void removeExpiredMembers(ShareContext context) {
    isolated.removeExpired(context.nowMs());
    membership.removeExpired(context);
  }

  /** Deletes the state of the topics that neither exist nor can be restored. */
  public void forgetErasedTopics(ShareContext context) {
    offsets.forgetErasedTopics(context);
  }

  /** Deletes an empty group and its state. Returns the error, or NONE. */
  public WireError delete(String groupId, ShareContext context) {
    membership.vacate(groupId, context);
    return offsets.deleteGroup(groupId, context);
  }

  /** Returns Kafka's name for the state of each group, by group ID. */
  public Map<String, String> states() {
    var states = new LinkedHashMap<String, String>();
    table.all().forEach(group -> states.put(group.id(), group.stateName()));
    return states;
  }
}
