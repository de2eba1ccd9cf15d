package io.dure.sim.broker;

import io.dure.base.PartitionId;
import io.dure.broker.NodeCluster;
import io.dure.config.Feature;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.FaultyStore;
import io.dure.sim.store.StoreContents;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;

/**
 * Complete brokers on a {@link FaultyCluster}, with a store and everything that they have ever
 * committed. A workload extends or uses this class. Each topic is subject to the faults and
 * invariants of the nodes as soon as it exists.
 */
public class BrokerCluster implements FaultyCluster.Listener {
  private static final long FINALIZE_RETRY_MS = 100;

  public final FaultyCluster cluster;
  public final SimScheduler scheduler;
  public final FaultyStore store;
  public final CompleteBrokers brokers;
  public final SimRng rng;
  private final ObservedLogs logs = new ObservedLogs();
  private final Set<PartitionId> adopted = new HashSet<>();
  private final List<Runnable> imageListeners = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;

  public BrokerCluster(FaultyCluster cluster, StoreContents contents, SimRng rng, Trace trace) {
    this.cluster = cluster;
    this.rng = rng;
    scheduler = cluster.scheduler();
    store = new FaultyStore(contents, scheduler, rng.split(), trace);
    brokers = new CompleteBrokers(scheduler, rng.split());
    brokers.setStore(store);
    cluster.configure(CompleteBrokers.FEW_COORDINATORS);
  }

  @Override
  public void onStart(SimNode sim, NodeCluster view) {
    brokers.onStart(sim, view);
    sim.node().onImage(_ -> follow(sim.node().completeImage()));
  }

  private void follow(ClusterImage next) {
    if (next.endOffset() <= image.endOffset()) {
      return;
    }
    for (TopicImage topic : image.topics()) {
      if (next.topic(topic.id()).isEmpty()) {
        cluster.forget(topic.id());
      }
    }
    image = next;
    for (TopicImage topic : next.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        // The sequence numbers begin again with each transaction.
        if (adopted.add(partition.id())) {
          cluster.adoptCopy(topic, partition, mayBeCompacted(topic));
        }
      }
    }
    if (!isFinalized()) {
      scheduler.afterUs(0, () -> checkLevel(next));
    }
    imageListeners.forEach(Runnable::run);
  }

  /** Returns whether a new topic is compacted at any time of the run. */
  protected boolean mayBeCompacted(TopicImage topic) {
    return topic.configs().getOrDefault("cleanup.policy", "").contains("compact");
  }

  private static void checkLevel(ClusterImage image) {
    for (MetadataRecord record : image.toRecords()) {
      Violation.require(
          !record.requiredLevel().exceeds(Feature.DURE_VERSION, image.level(Feature.DURE_VERSION)),
          "the previous release can read the metadata until the upgrade is finalized",
          record::toString);
    }
  }

  @Override
  public void afterTurn(SimNode sim) {
    if (!sim.isDead()) {
      NodeProbe.eachLog(sim.node(), logs);
    }
  }

  /** Adds a listener for each change of {@link #image}. It runs inside a node's turn. */
  public final void onImage(Runnable listener) {
    imageListeners.add(listener);
  }

  /** Returns the newest metadata that any node has published, including deleted topics. */
  public final ClusterImage image() {
    return image;
  }

  /** Returns the committed records, including those that have been deleted or compacted. */
  public final RecordLog committed(PartitionId partition) {
    return logs.of(partition);
  }

  public final boolean isFinalized() {
    return image.level(Feature.DURE_VERSION) == Feature.DURE_VERSION.max();
  }

  /** Requests the highest level of {@code dure.version} in the background, until it is reached. */
  public final void finalizeUpgrade() {
    if (!isFinalized()) {
      var request = new UpdateFeaturesRequestData().setTimeoutMs(1_000);
      request
          .featureUpdates()
          .add(
              new UpdateFeaturesRequestData.FeatureUpdateKey()
                  .setFeature(Feature.DURE_VERSION.featureName())
                  .setMaxVersionLevel((short) Feature.DURE_VERSION.max()));
      brokers
          .<UpdateFeaturesResponseData>call(brokers.any(), 2, request)
          .accept(it -> Client.require(it.errorCode()))
          .andAlways(() -> scheduler.afterMs(FINALIZE_RETRY_MS, this::finalizeUpgrade));
    }
  }
}
