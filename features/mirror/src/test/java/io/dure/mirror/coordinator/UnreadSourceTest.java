package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests what a mirror reports about the parts of its source that it has not read or copied. */
class UnreadSourceTest {
  private static final long ENOUGH_MS = 45_000;

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  UnreadSourceTest() {
    source.create("orders", 10);
    source.commit("app", "orders", 7);
  }

  @Test
  void newControllerReportsAnUnreadSourceDuringAPromotion() {
    node.behind.put(new SourcePartition("orders", 0), 3L);
    node.loop.advance(ENOUGH_MS);
    node.promote();
    node.isController = false;
    node.loop.advance(ENOUGH_MS);
    node.isController = true;

    assertThat(node.status().problemCodes())
        .extracting(MirrorFinding::code)
        .containsExactly(Code.READING_OLD);
  }

  @Test
  void outageOfTheSourceAndItsEndAreLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger(Sync.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
    try {
      node.loop.advance(ENOUGH_MS);
      source.failing.add("metadata");
      node.loop.advance(ENOUGH_MS);
      source.failing.clear();
      node.loop.advance(ENOUGH_MS);
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }

    String mirror = "mirror " + node.mirror().name();
    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            mirror + " cannot read its source and keeps retrying: no metadata",
            mirror + " can read its source again");
  }

  private List<MirrorFinding> failOver() {
    node.begin(true, false);
    node.loop.advance(1_000);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.FAILED_OVER);
    return node.mirror().remaining();
  }

  private void assertFailoverWarnsOfQueues() {
    assertThat(failOver())
        .anySatisfy(it ->
            assertThat(it.message()).contains("skips its backlog", "queue reset", "group reset"));
  }

  @Test
  void failoverAfterTheOffsetsWereCopiedLeavesNoFinding() {
    node.loop.advance(ENOUGH_MS);
    assertThat(failOver()).isEmpty();
  }

  @Test
  void failoverBeforeALeaderHasReportedItsEndWarnsOfQueues() {
    node.loses = MirrorRequest.DescribeCopies.class::isInstance;
    node.loop.advance(ENOUGH_MS);
    assertFailoverWarnsOfQueues();
  }

  @Test
  void failoverBeforeTheGroupsWereReadWarnsOfQueues() {
    source.failing.add("groups");
    node.loop.advance(ENOUGH_MS);
    assertFailoverWarnsOfQueues();
  }

  @Test
  void failoverBeforeTheOffsetsWereStoredWarnsOfQueues() {
    node.loses = MirrorRequest.CopyOffsets.class::isInstance;
    node.loop.advance(ENOUGH_MS);
    assertFailoverWarnsOfQueues();
  }

  @Test
  void failoverRightAfterANewTopicWarnsOfQueues() {
    node.loop.advance(ENOUGH_MS);
    source.create("jobs", 5);
    for (int ms = 0; node.image().topic("jobs").isEmpty(); ms++) {
      assertThat(ms).isLessThan(60_000);
      node.loop.advance(1);
    }
    assertFailoverWarnsOfQueues();
  }
}
