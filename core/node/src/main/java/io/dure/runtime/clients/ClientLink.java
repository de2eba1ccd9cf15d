package io.dure.runtime.clients;

import io.dure.base.TopicId;
import io.dure.wire.ClientActivity;
import io.dure.wire.RequestKind;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects one connection to the row in which it counts. Thread-safe. */
final class ClientLink implements ClientActivity {
  final Source source;
  final Runnable disconnect;
  private final ClientTable table;

  /** An eviction replaces it with a row for other clients. */
  volatile ClientRow row;

  /** The monotonic time at which a connection whose row was evicted asks for a new one. */
  volatile long retryMs = Long.MAX_VALUE;

  volatile int passwordId;

  ClientLink(ClientTable table, Source source, ClientRow row, Runnable disconnect) {
    this.table = table;
    this.source = source;
    this.row = row;
    this.disconnect = disconnect;
  }

  @Override
  public void onLogin(int id) {
    passwordId = id;
    row.passwordId = id;
  }

  @Override
  public void onRequest(RequestKind kind, int bytes) {
    long nowMs = table.nowMs();
    if (nowMs >= retryMs) {
      table.reattach(this);
    }
    ClientRow into = row;
    into.touch(nowMs);
    into.meter.add(ClientRow.REQUESTS + kind.ordinal(), 1);
    into.meter.add(ClientRow.RECEIVED, bytes);
  }

  @Override
  public void onResponse(long bytes) {
    row.meter.add(ClientRow.SENT, bytes);
  }

  @Override
  public void onThrottled(long ms) {
    row.meter.add(ClientRow.THROTTLED, ms);
  }

  @Override
  public void onProducerId() {
    row.meter.add(ClientRow.PRODUCER_IDS, 1);
  }

  @Override
  public void onError(WireError error, String api, String topic) {
    ClientRow into = row;
    into.meter.add(ClientRow.ERRORS, 1);
    ErrorCounters counters = into.errors.get(error);
    (counters == null ? table.addError(into, error) : counters).add(api, topic, table.nowMs());
  }

  @Override
  public void onBatchCommitted(TopicId topic, int records, int bytes) {
    long nowMs = table.nowMs();
    ClientRow into = row;
    UseCounters use = use(into, into.writes, topic, nowMs);
    if (use != null) {
      use.onCommitted(records, bytes, nowMs);
    }
  }

  @Override
  public void onBatchRejected(Optional<TopicId> topic, String name, WireError error) {
    table.rejectedBatches.increment();
    onError(error, "Produce", name);
    if (topic.isPresent() && error != WireError.NOT_LEADER_OR_FOLLOWER) {
      long nowMs = table.nowMs();
      ClientRow into = row;
      UseCounters use = use(into, into.writes, topic.get(), nowMs);
      if (use != null) {
        use.onRejected(error, nowMs);
      }
    }
  }

  @Override
  public void onInvalidRecords(TopicId topic, int records, String reason) {
    long nowMs = table.nowMs();
    ClientRow into = row;
    UseCounters use = use(into, into.writes, topic, nowMs);
    if (use != null && use.onInvalid(records, reason, nowMs)) {
      table.addReason(into);
    }
  }

  @Override
  public void onRead(TopicId topic, long bytes) {
    ClientRow into = row;
    onUsed(into, into.reads, topic, bytes);
  }

  @Override
  public void onGroupUsed(String groupId) {
    ClientRow into = row;
    onUsed(into, into.groups, groupId, 0);
  }

  private <K> void onUsed(ClientRow into, Map<K, UseCounters> uses, K key, long bytes) {
    long nowMs = table.nowMs();
    UseCounters use = use(into, uses, key, nowMs);
    if (use != null) {
      use.onUsed(bytes, nowMs);
    }
  }

  /** Returns null if the row has no room. */
  private <K> @Nullable UseCounters use(ClientRow of, Map<K, UseCounters> uses, K key, long nowMs) {
    UseCounters use = uses.get(key);
    if (use == null && nowMs >= of.fullUntilMs) {
      use = table.addUse(of, uses, key);
    }
    if (use == null) {
      of.owner.forget(nowMs);
    }
    return use;
  }

  @Override
  public void close() {
    table.detach(this);
  }
}
