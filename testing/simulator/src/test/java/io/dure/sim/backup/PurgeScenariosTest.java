package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.base.Modified;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.metadata.backup.RemoteRange;
import io.dure.rpc.BackupAdminRequest.ErasedTopic;
import io.dure.rpc.BackupAdminRequest.PurgeFromBackup;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Purges of topics that the cluster has already erased. */
class PurgeScenariosTest extends TierScenario {
  private PurgeFromBackup.Response purge(List<Long> points, boolean validateOnly) {
    var request =
        new PurgeFromBackup(
            "t", points.stream().map(Keys::pointName).toList(), Optional.empty(), validateOnly);
    return site.call(() -> site.brokers.call(request));
  }

  private Command.Deletion delete(TopicId topic) {
    site.admin.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
    site.cluster.runForMs(20);
    return new Command.Deletion(
        topic, site.image().deletedTopic(topic).orElseThrow().deletedMs().orElseThrow());
  }

  private TopicId erase() {
    TopicId topic = id().topic();
    site.admin.execute(new Command.PurgeTopics(List.of(delete(topic)), Optional.of("its window")));
    site.cluster.runForMs(20);
    return topic;
  }

  private boolean hasChunks(TopicId topic) {
    return !site.store.objects().open(site.url()).listAll(Keys.ofTopic(topic)).isEmpty();
  }

  @Test
  void erasedTopicLeavesTheBackupAndItsSuccessorRemains() {
    createOffloaded();
    TopicId erased = erase();
    create("k=new");
    site.point();

    assertThat(purge(site.points(), true).erased()).map(ErasedTopic::id).containsExactly(erased);
    site.point();
    assertThat(hasChunks(erased)).isTrue();

    assertThat(purge(site.points(), false).existing()).containsExactly("t");
    StoredPoint point = site.point();
    site.await("the purge", () -> !hasChunks(erased));
    assertThat(point.isPurged(erased)).isTrue();
    assertThat(ScriptedCluster.valuesIn(point, "t")).containsExactly("new");
  }

  @Test
  void topicThatIsOnlyDeletedOrHasAnotherNameIsNotPurged() {
    createOffloaded();
    Command.Deletion deletion = delete(id().topic());
    assertThat(purge(site.points(), false))
        .isEqualTo(new PurgeFromBackup.Response(List.of(), List.of("t"), List.of()));

    site.admin.execute(new Command.RestoreTopic(deletion, "renamed"));
    site.cluster.runForMs(20);
    assertThat(purge(site.points(), false))
        .isEqualTo(new PurgeFromBackup.Response(List.of(), List.of("renamed"), List.of()));
  }

  @Test
  void responseNamesMissingPointsAndTheLocationsOfOtherSpans() {
    createOffloaded();
    RemoteRange moved =
        range().map(it -> Modified.of(it).with(RemoteRange.Span::url, "file:///old").get());
    request(moved, site.image().partition(id()).orElseThrow().epoch(), Optional.empty());
    long timeMs = site.point().point().timeMs();
    TopicId erased = erase();

    PurgeFromBackup.Response response = purge(List.of(1L, timeMs), true);

    assertThat(response.problems()).singleElement().asString().contains(Keys.pointName(1));
    assertThat(response.erased())
        .flatMap(ErasedTopic::earlierLocations)
        .containsExactly("file:///old/" + Keys.ofTopic(erased));
  }
}
