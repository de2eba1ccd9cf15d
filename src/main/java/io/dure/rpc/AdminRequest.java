package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.codec.Id;

/** The administrative requests that Kafka's protocol lacks. Their ids are 100 to 199. */
public sealed interface AdminRequest<R> extends TypedRequest<R> {
  /** Requests the status of a node; send it to that node. */
  @Id(100)
  record DescribeNode(NodeId node) implements AdminRequest<NodeStatus> {}
}
