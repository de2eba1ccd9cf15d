package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.MirrorChange;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.rpc.MirrorRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A promotion reports the values that it changes, and how to continue without a topic. */
class ChangedValuesTest {
  private static final long ENOUGH_MS = 15_000;

  private final MirrorFixture node =
      new MirrorFixture(
          new MirrorOptions(
              List.of(),
              List.of("tmp.*"),
              List.of(),
              true,
              MirrorOptions.DEFAULTS.bytesPerSecond(),
              false,
              false),
          true);

  @BeforeEach
  void follow() {
    node.source.create("orders", 100);
    node.source.create("a.canary", 5);
    node.loop.advance(100);
  }

  private void promote(String... topics) {
    node.promote(topics);
    node.loop.advance(ENOUGH_MS);
  }

  @Test
  void offsetBeyondTheSourcesEndBlocksUntilItIsAccepted() {
    node.source.commit("app", "orders", 5_000);
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().problems()).singleElement().asString().contains("offset 5000");

    promote();
    assertThat(node.status().blockers())
        .singleElement()
        .asString()
        .contains("offset 5000", "orders-0", "ends at 100", "--accept OFFSETS_NOT_COPIED:app");

    node.change(
        new MirrorChange.BeginSwitch(
            node.mirror().id(),
            node.mirror().step(),
            false,
            Optional.empty(),
            false,
            List.of("OFFSETS_NOT_COPIED:app")));
    node.loop.advance(ENOUGH_MS);
    assertThat(node.mirror().remaining()).extracting(MirrorFinding::name).containsExactly("app");
    assertThat(node.offset("app", "orders").orElseThrow().offset()).isEqualTo(100);
  }

  @Test
  void offsetThatIsCommittedAfterTheSealsIsFoundByTheFinalCheck() {
    node.before(MirrorRequest.Verify.class, () -> node.source.commit("app", "orders", 101));

    promote();

    assertThat(node.mirror().finished()).isFalse();
  }

  @Test
  void offsetThatIsOnlyAheadOfTheCopyIsNotReported() {
    node.behind.put(new SourcePartition("orders", 0), 40L);
    node.before(
        MirrorRequest.ListLocalOffsets.class,
        () -> {
          node.source.writeTo("orders", 0, 120L);
          node.source.commit("app", "orders", 120);
        });
    node.source.commit("app", "orders", 100);

    for (int second = 0; second < 15; second++) {
      node.loop.advance(1_000);
      assertThat(node.status().problems()).isEmpty();
    }
  }

  @Test
  void raisedAndOmittedSettingsAreReportedOnceForThePromotedTopics() {
    node.source.create("later", 1);
    for (String topic : List.of("orders", "a.canary", "later")) {
      node.source
          .settings
          .get(topic)
          .put("min.insync.replicas", new Source.SettingValue("3", true));
    }
    node.source.settings.get("orders").put("segment.bytes", new Source.SettingValue("1024", true));

    promote("orders", "a.canary");

    assertThat(node.mirror().remaining())
        .extracting(MirrorFinding::message)
        .satisfiesExactly(
            it -> assertThat(it).contains("min.insync.replicas").endsWith(": a.canary, orders."),
            it -> assertThat(it).contains("segment.bytes", "1048576").endsWith(": orders."));
  }

  @Test
  void obstacleNamesTheCommandsThatLeaveItsTopicBehind() {
    node.behind.put(new SourcePartition("a.canary", 0), 1L);

    promote();
    assertThat(node.status().blockers())
        .singleElement()
        .asString()
        .contains(
            "mirror alter old --exclude 'tmp.*' --exclude 'a[.]canary' && ",
            "mirror delete old --erase-topics --topics a.canary");

    promote("orders", "a.canary");
    assertThat(node.status().blockers().getFirst()).endsWith("mirror promote old --topics orders");

    promote("a.canary");
    assertThat(node.status().blockers().getFirst()).endsWith("mirror promote old --cancel");
  }
}
