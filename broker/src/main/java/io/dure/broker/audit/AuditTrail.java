package io.dure.broker.audit;

import io.dure.base.DiskException;
import io.dure.broker.request.Audit;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the changes that clients make to the audit log of the broker that received the request.
 * The entry is durable before the client receives the response. Thread-safe.
 */
public final class AuditTrail {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);

  private final RecentCommits recentCommits = new RecentCommits();
  private final Audit audit;
  private final Executor blocking;
  private final LongSupplier nowMs;

  /**
   * @param blocking runs the writes to the audit log
   * @param nowMs a monotonic clock
   */
  public AuditTrail(Audit audit, Executor blocking, LongSupplier nowMs) {
    this.audit = audit;
    this.blocking = blocking;
    this.nowMs = nowMs;
  }

  /** Returns a handler that also records the changes that clients make through the API. */
  public Handler<ApiMessage, ApiMessage> around(
      ApiKeys api, Handler<ApiMessage, ApiMessage> handler) {
    if (!Changes.isAudited(api)) {
      return handler;
    }
    // A request from another node is recorded by its sender, which knows the user.
    return (request, context, reply) ->
        handler.handle(
            request,
            context,
            context.isFromNode() || isMemberCommit(request)
                ? reply
                : new RecordingReply(request, context, reply));
  }

  /** Records the changes of a request that this node has sent for {@code actor}. Blocks. */
  public void record(String actor, ApiMessage request, ApiMessage response) {
    write(actor, Changes.of(request, response));
  }

  /** Writes an entry without blocking the caller, and then runs {@code next} on any thread. */
  public void writeThen(String actor, String change, Runnable next) {
    blocking.execute(() -> {
      try {
        write(actor, List.of(change));
      } finally {
        next.run();
      }
    });
  }

  /**
   * Writes entries. The changes have already taken effect, so a failure is only logged; a full disk
   * must not prevent the deletion of a topic. Blocks.
   */
  private void write(String actor, List<String> changes) {
    try {
      audit.writeAll(actor, changes);
    } catch (DiskException e) {
      LOG.error("failed to write to the audit log: {}", e.getMessage());
    }
  }

  private static boolean isMemberCommit(ApiMessage request) {
    return request instanceof OffsetCommitRequestData commit
        && commit.generationIdOrMemberEpoch() >= 0;
  }

  private final class RecordingReply implements Reply<ApiMessage> {
    private final ApiMessage request;
    private final RequestContext context;
    private final Reply<ApiMessage> reply;

    RecordingReply(ApiMessage request, RequestContext context, Reply<ApiMessage> reply) {
      this.request = request;
      this.context = context;
      this.reply = reply;
    }

    @Override
    public void send(ApiMessage response) {
      if (context.origin() == RequestContext.Origin.CLIENT
          && request instanceof OffsetCommitRequestData commit
          && response instanceof OffsetCommitResponseData result
          && !recentCommits.add(context, commit.groupId(), result, nowMs.getAsLong())) {
        reply.send(response);
        return;
      }
      blocking.execute(() -> {
        try {
          record(context.actor(), request, response);
        } finally {
          reply.send(response);
        }
      });
    }

    @Override
    public void completeWithoutResponse() {
      reply.completeWithoutResponse();
    }

    @Override
    public void closeConnection(String reason) {
      reply.closeConnection(reason);
    }
  }
}
