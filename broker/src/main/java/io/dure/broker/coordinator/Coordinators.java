package io.dure.broker.coordinator;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.coordinator.CoordinatorCommand;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.ShareReporter;
import io.dure.runtime.partition.api.Partitions;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The coordinators of one kind on this node: one {@link CoordinatorHost} for each partition of
 * their internal topic that this node leads. Callable from any thread; each host is confined to the
 * event loop of its partition. A subclass names the topic, the memory share and the core.
 *
 * @param <C> type of their commands
 * @param <A> type of their answers
 */
public abstract class Coordinators<C extends CoordinatorCommand<?>, A>
    implements Partitions.LeadershipListener {
  private final String topic;
  private final Cluster cluster;
  private final Clock clock;
  private final ShareReporter share;
  private final CoordinatorHost.CoreFactory<C, A> cores;
  private final Map<Integer, CoordinatorHost<C, A>> hosts = new ConcurrentHashMap<>();

  /**
   * @param topic internal topic that stores their state
   * @param share the memory of all partitions of that topic together
   */
  protected Coordinators(
      String topic,
      Cluster cluster,
      Clock clock,
      ShareReporter share,
      CoordinatorHost.CoreFactory<C, A> cores) {
    this.topic = topic;
    this.cluster = cluster;
    this.clock = clock;
    this.share = share;
    this.cores = cores;
  }

  /**
   * Submits a command to the coordinator of {@code id}. The reply comes exactly once, on {@code
   * caller}, possibly much later; it is NOT_COORDINATOR if the coordinator is not on this node.
   */
  public <T extends A> void submit(
      String id, CoordinatorCommand<T> command, Loop caller, Consumer<CoordinatorReply<T>> done) {
    hostOf(id, caller, done, host -> host.submit(own(command), caller, typed(done)));
  }

  /** Like {@link #submit}, for the coordinator on the given partition. */
  public <T extends A> void submit(
      int partition,
      CoordinatorCommand<T> command,
      Loop caller,
      Consumer<CoordinatorReply<T>> done) {
    host(
        Optional.of(partition),
        caller,
        done,
        host -> host.submit(own(command), caller, typed(done)));
  }

  /** Like {@link #submit}, but the resulting records become part of a producer's transaction. */
  public <T extends A> void submit(
      String id,
      CoordinatorCommand<T> command,
      VerifiedTransaction pass,
      Loop caller,
      Consumer<CoordinatorReply<T>> done) {
    hostOf(id, caller, done, host -> host.submit(own(command), pass, caller, typed(done)));
  }

  @SuppressWarnings("unchecked") // only the commands of this kind have its answers
  private C own(CoordinatorCommand<? extends A> command) {
    return (C) command;
  }

  @SuppressWarnings("unchecked") // a command's type says which answer it gets
  private <T extends A> Consumer<CoordinatorReply<A>> typed(Consumer<CoordinatorReply<T>> done) {
    return reply -> done.accept((CoordinatorReply<T>) reply);
  }

  /**
   * Tells whether a producer's transaction is open on the partition that stores {@code id}, or has
   * to be confirmed first. Replies as {@link #submit} does.
   */
  public void prepare(
      String id,
      long producerId,
      short producerEpoch,
      Loop caller,
      Consumer<CoordinatorReply<Partitions.Preparation>> done) {
    hostOf(id, caller, done, host -> host.prepare(producerId, producerEpoch, caller, done));
  }

  private <T> void hostOf(
      String id,
      Loop caller,
      Consumer<CoordinatorReply<T>> done,
      Consumer<CoordinatorHost<C, A>> found) {
    host(coordinatorOf(id).map(PartitionId::index), caller, done, found);
  }

  /** Replies NOT_COORDINATOR also while the internal topic does not exist, as Kafka does. */
  private <T> void host(
      Optional<Integer> partition,
      Loop caller,
      Consumer<CoordinatorReply<T>> done,
      Consumer<CoordinatorHost<C, A>> found) {
    Optional<CoordinatorHost<C, A>> host = partition.map(hosts::get);
    host.ifPresentOrElse(
        found,
        () ->
            caller.run(
                () -> done.accept(new CoordinatorReply.Unavailable<>(WireError.NOT_COORDINATOR))));
  }

  /**
   * The partition that stores {@code id}, by Kafka's hash rule; empty while the topic does not
   * exist.
   */
  public Optional<PartitionId> coordinatorOf(String id) {
    return homeOf(cluster.image(), topic, id);
  }

  /** Like {@link #coordinatorOf}, in a given image. */
  public static Optional<PartitionId> homeOf(ClusterImage image, String topic, String id) {
    return image
        .topic(topic)
        .filter(each -> !each.partitions().isEmpty())
        .map(each -> new PartitionId(each.id(), index(id, each)));
  }

  private static int index(String id, TopicImage topic) {
    int hash = id.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % topic.partitions().size();
  }

  /** Indexes of the partitions whose coordinators are on this node. */
  public Set<Integer> here() {
    return Set.copyOf(hosts.keySet());
  }

  @Override
  public void opened(PartitionId partition, int epoch, Partitions.LedPartition log) {
    var memory = new CoordinatorMemory(share, topic, partition);
    var host = new CoordinatorHost<>(partition, epoch, log, cores, clock, cluster, memory);
    hosts.put(partition.index(), host);
    host.start();
  }

  @Override
  public void resigned(PartitionId partition, int epoch) {
    CoordinatorHost<C, A> host = hosts.remove(partition.index());
    if (host != null) {
      host.close();
    }
  }

  @Override
  public void markerCommitted(PartitionId partition, TxnMarker marker, long offset) {
    CoordinatorHost<C, A> host = hosts.get(partition.index());
    if (host != null) {
      host.markerCommitted(marker, offset);
    }
  }

  @Override
  public void tick(PartitionId partition, long nowMs) {
    CoordinatorHost<C, A> host = hosts.get(partition.index());
    if (host != null) {
      host.tick();
    }
  }
}
