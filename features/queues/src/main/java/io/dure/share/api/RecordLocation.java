package io.dure.share.api;

import static io.dure.broker.operation.Permission.topic;

import io.dure.base.NodeId;
import io.dure.broker.request.Denial;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Loop;
import io.dure.text.PrintableText;

/** Where the records are that a client names by topic, partition and perhaps topic ID. */
sealed interface RecordLocation {
  /** The group has no such partition. A lookup reports the state, and a change the denial. */
  record Absent(State state, Denial denial) implements RecordLocation {}

  /**
   * The partition has state and a leader.
   *
   * @param end the offset from which the partition does not have the records of the named topic
   * @param loop receives the leader's responses
   */
  record Found(String topic, ShareKey key, long end, NodeId leader, Loop loop)
      implements RecordLocation {
    String name() {
      return PrintableText.escape(topic) + "-" + key.partition().index();
    }
  }
}
