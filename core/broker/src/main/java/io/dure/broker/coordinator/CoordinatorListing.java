package io.dure.broker.coordinator;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.RequestContext;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.loop.Loop;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * This node's part of a list that a client merges from all brokers, such as that of ListGroups.
 * Confined to the event loop of the request.
 *
 * <p>A client does not repeat its request to a broker that has responded. If that broker becomes a
 * coordinator afterwards, only another broker can supply the missing entries. The listing therefore
 * covers all of {@link Coordinators#partitionsToList}, and reads those that have moved from their
 * new coordinator. Two brokers may thus list the same entry. That is safe only for the Java client
 * and the console; exporters that use other clients fail on a duplicate. These get an error if a
 * partition moves away during the listing.
 *
 * <p>A broker waits up to a second for a partition that has moved or is loading. It then returns
 * the other entries with COORDINATOR_LOAD_IN_PROGRESS, and keeps the partition in its listings for
 * the client's retry. A broker with outdated metadata returns that error immediately.
 *
 * <p>A broker lists the partitions that have no leader, and those that it led in the last 2 s. An
 * entry can still be omitted if the requests to two brokers are more than 2 s apart, or if its
 * coordinator has just failed and the client learns this first. Other clients can miss any
 * partition that moves between their requests.
 *
 * @param <T> the type of the entries
 */
public final class CoordinatorListing<T> {
  /** How long a listing waits for coordinators, because many clients do not retry. */
  private static final long WAIT_MS = 1_000;

  private static final long RETRY_BACKOFF_MS = 50;

  /** Reads the entries of one partition. */
  public interface Source<T> {
    /** Calls {@code done} on any thread; with empty if the coordinator is not serving here. */
    void readLocal(int partition, Consumer<Optional<List<T>>> done);

    /** Returns the request that makes another node call {@link #readLocal}. */
    PeerRequest<? extends PeerRequest.Listing<T>> request(int partition);
  }

  private final Coordinators<?, ?> coordinators;
  private final Cluster cluster;
  private final Source<T> source;
  private final Loop loop;
  private final boolean acceptsDuplicates;
  private final BiConsumer<List<T>, WireError> done;
  private final long deadlineMs;
  private final Set<Integer> missing = new HashSet<>();
  private final Set<Integer> listed = new HashSet<>();
  private final List<T> entries = new ArrayList<>();
  private boolean hasOmitted;

  private CoordinatorListing(
      Coordinators<?, ?> coordinators,
      Source<T> source,
      RequestContext context,
      BiConsumer<List<T>, WireError> done) {
    this.coordinators = coordinators;
    this.cluster = coordinators.cluster();
    this.source = source;
    this.loop = context.loop();
    this.acceptsDuplicates =
        context.software().isJava() || context.origin() == RequestContext.Origin.CONSOLE;
    this.done = done;
    this.deadlineMs = cluster.nowMs() + WAIT_MS;
  }

  /**
   * Lists the entries, and passes them to {@code done} on the request's event loop. If some may be
   * missing, the error is COORDINATOR_LOAD_IN_PROGRESS, the only one that the Java client retries
   * for both groups and transactions.
   */
  public static <T> void run(
      Coordinators<?, ?> coordinators,
      Source<T> source,
      RequestContext context,
      BiConsumer<List<T>, WireError> done) {
    new CoordinatorListing<>(coordinators, source, context, done).readMissing();
  }

  private void readMissing() {
    missing.addAll(coordinators.partitionsToList(acceptsDuplicates));
    missing.removeAll(listed);
    var reads = new CompletionCounter(this::finishOrRetry);
    for (int partition : missing.stream().sorted().toList()) {
      reads.open();
      read(partition, reads::close);
    }
    reads.close();
  }

  private void read(int partition, Runnable then) {
    Optional<NodeId> remote = coordinators.remoteLeader(partition);
    if (remote.isEmpty()) {
      source.readLocal(
          partition,
          found ->
              loop.execute(() -> {
                add(partition, found);
                then.run();
              }));
      return;
    }
    if (!acceptsDuplicates) {
      missing.remove(partition);
      hasOmitted = true;
      then.run();
      return;
    }
    cluster
        .requests()
        .request(
            remote.get(),
            source.request(partition),
            cluster.nowMs() + WAIT_MS,
            loop,
            response -> {
              // A node that is unreachable, or whose release lacks the request, may never respond.
              // The partition is then not kept for retries, so that listings succeed again.
              response.ifPresent(it -> add(partition, it.entries()));
              then.run();
            });
  }

  private void add(int partition, Optional<List<T>> found) {
    if (found.isPresent()) {
      entries.addAll(found.get());
      missing.remove(partition);
      listed.add(partition);
    } else {
      coordinators.keepListing(partition);
    }
  }

  private void finishOrRetry() {
    // Outdated metadata does not show which partitions lack a coordinator.
    boolean isCurrent = cluster.isCurrent();
    if (isCurrent && missing.isEmpty()) {
      done.accept(entries, hasOmitted ? WireError.COORDINATOR_LOAD_IN_PROGRESS : WireError.NONE);
    } else if (isCurrent && cluster.nowMs() < deadlineMs) {
      loop.schedule(RETRY_BACKOFF_MS, this::readMissing);
    } else {
      done.accept(entries, WireError.COORDINATOR_LOAD_IN_PROGRESS);
    }
  }
}
