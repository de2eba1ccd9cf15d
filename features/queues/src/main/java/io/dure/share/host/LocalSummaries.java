package io.dure.share.host;

import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Loop;
import java.util.Map;
import java.util.function.Consumer;

/** The stored summaries of the share groups whose coordinators are on this node. */
@FunctionalInterface
public interface LocalSummaries {
  /** Passes the summaries to {@code done}, which runs on {@code caller}. */
  void list(Loop caller, Consumer<Map<ShareKey, ShareSummary>> done);
}
