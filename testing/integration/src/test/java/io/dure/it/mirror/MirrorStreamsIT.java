package io.dure.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.MirrorPair;
import io.dure.it.fixture.RawStreamThread;
import io.dure.it.fixture.ShareQueue;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a streams group from one cluster to another. */
@Tag("soak")
class MirrorStreamsIT {
  @Test
  void groupMovesOnceItHasStoppedAndTheTargetSupportsIt(@TempDir Path directory) throws Exception {
    try (var pair = new MirrorPair(directory)) {
      MirrorPair.Side source = pair.source;
      MirrorPair.Side target = pair.target;
      source.createOrders();
      source.write("a", "b");
      source.ok("group reset shop --create --topic orders --to 1");
      source.ok("config set group shop " + RawStreamThread.LONG_SESSION);
      try (var member = new RawStreamThread(source.address(), "shop", "a", "orders")) {
        RawStreamThread.awaitTasks(1, 0, member);
        setStreamsVersion(target, 0);
        var check = target.run("mirror check --from " + source.address());
        assertThat(check.status()).isEqualTo(1);
        assertThat(check.out()).contains("It is a streams group", "streams.version=1", "shop");

        setStreamsVersion(target, 1);
        target.ok("mirror create old --from " + source.address());
        ShareQueue.until(
            "the offset to be copied",
            () -> target.run("group export shop").out().contains("orders,0,1"));
        assertThat(target.run("mirror promote old --yes --timeout 10s").status()).isEqualTo(1);
        ShareQueue.until(
            "the member to block the promotion",
            () -> target.run("mirror status old").out().contains("has members on the source"));
      }
      target.ok("mirror promote old --yes");

      assertThat(target.ok("config describe group shop --set-only"))
          .contains("streams.session.timeout.ms", "600000");
      try (var member = new RawStreamThread(target.address(), "shop", "a", "orders")) {
        RawStreamThread.awaitTasks(1, 0, member);
        assertThat(target.ok("group list")).containsPattern("shop +Stable +Streams +1 +1 +1");
      }
    }
  }

  private static void setStreamsVersion(MirrorPair.Side side, int level) throws Exception {
    var type =
        level == 0 ? FeatureUpdate.UpgradeType.SAFE_DOWNGRADE : FeatureUpdate.UpgradeType.UPGRADE;
    try (Admin admin = side.admin()) {
      var update = Map.of("streams.version", new FeatureUpdate((short) level, type));
      admin.updateFeatures(update).all().get();
    }
  }
}
