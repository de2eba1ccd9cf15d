package io.dure.runtime.partition.forward;

import io.dure.log.producer.VerificationGuard;
import io.dure.rpc.PeerRequest.ForwardBatches;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.append.PartitionAppends;
import io.dure.runtime.partition.append.ProducerAdmission;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaInbox;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Appends the batches that a {@link Forwarder} has sent. They are never forwarded again, because
 * their sender keeps them in order. Called only on the partition's event loop.
 */
public final class ForwardedBatches {
  private static final ForwardBatches.Response NOTHING_APPENDED =
      new ForwardBatches.Response(List.of());

  private ForwardedBatches() {}

  /** Appends all batches of the request, or none. */
  public static void append(
      ForwardBatches request,
      Optional<ReplicaHost> replica,
      ProducerAdmission admission,
      Consumer<ForwardBatches.Response> respond) {
    if (replica.isEmpty()) {
      respond.accept(NOTHING_APPENDED);
      return;
    }
    ReplicaHost host = replica.get();
    int sizeBytes = request.batches().stream().mapToInt(ByteBuffer::remaining).sum();
    new ReplicaInbox(host)
        .submitWrite(
            sizeBytes,
            () -> {
              if (host.partition().leads()
                  && host.services().waitingBytes().fitsOrIsEmpty(sizeBytes)) {
                appendAll(request, host, admission, respond);
              } else {
                respond.accept(NOTHING_APPENDED);
              }
            });
  }

  private static void appendAll(
      ForwardBatches request,
      ReplicaHost host,
      ProducerAdmission admission,
      Consumer<ForwardBatches.Response> respond) {
    var appends = new PartitionAppends(host, admission);
    long deadlineMs = host.services().context().clock().nowMs() + request.timeoutMs();
    var results = new TreeMap<Integer, ForwardBatches.Result>();
    for (int i = 0; i < request.batches().size(); i++) {
      int index = i;
      ByteBuffer received = request.batches().get(i);
      appends.append(
          // The leader sets the offset and epoch in the batch, and a request is read-only.
          ByteBuffer.allocate(received.remaining()).put(received).flip(),
          -1,
          VerificationGuard.NONE,
          deadlineMs,
          host.services().loop(),
          outcome -> {
            results.put(index, result(outcome));
            if (results.size() == request.batches().size()) {
              respond.accept(new ForwardBatches.Response(List.copyOf(results.values())));
            }
          });
    }
  }

  private static ForwardBatches.Result result(AppendOutcome outcome) {
    return switch (outcome) {
      case AppendOutcome.Committed it ->
          new ForwardBatches.Committed(it.baseOffset(), it.appendTimeMs(), it.logStart());
      case AppendOutcome.Rejected it -> new ForwardBatches.Rejected(it.error().code(), it.reason());
    };
  }

  static AppendOutcome outcome(ForwardBatches.Result result) {
    return switch (result) {
      case ForwardBatches.Committed it ->
          new AppendOutcome.Committed(it.baseOffset(), it.appendTimeMs(), it.logStart());
      case ForwardBatches.Rejected it ->
          new AppendOutcome.Rejected(WireError.of(it.errorCode()), it.reason(), Optional.empty());
    };
  }
}
