package io.dure.broker.admin;

import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.QueueReport;
import java.util.function.Consumer;

/** The admin requests for share groups. Exactly one callback is invoked, on any thread. */
public interface QueueRequests {
  /** Requires DESCRIBE on the group, and omits the topics that the client may not describe. */
  void describe(
      DescribeQueue request,
      RequestContext context,
      Consumer<QueueReport> done,
      Consumer<Denial> rejected);

  /**
   * Requires READ on the group and on the topic.
   *
   * @param actor the client as the audit log names it
   */
  void redrive(
      RedriveRecords request,
      RequestContext context,
      String actor,
      Consumer<RedriveRecords.Response> done,
      Consumer<Denial> rejected);
}
