package io.dure.controller.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.format.ImageSnapshot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the controller records join tokens. */
class JoinTokenChangesTest {
  private static final long EXPIRY_MS = 1_000;
  private static final JoinTokenImage ORDINARY = token("ordinary", JoinTokenImage.UNLIMITED);
  private static final JoinTokenImage TWICE = token("twice", 2);

  private final TestCluster cluster = TestCluster.of(3);
  private long wallMs;

  private static JoinTokenImage token(String id, int maxUses) {
    return new JoinTokenImage(id, EXPIRY_MS, maxUses, 0, false, "");
  }

  private boolean accepts(JoinTokenEvent event, JoinTokenImage token) {
    return cluster.execute(new Command.ChangeJoinToken(event, token, wallMs))
        instanceof CommandResult.SecurityChanged;
  }

  @Test
  void limitAndRevocationSurviveFailoverSnapshotAndLateCreation() {
    assertThat(accepts(JoinTokenEvent.USE, TWICE)).isTrue();
    assertThat(accepts(JoinTokenEvent.REVOKE, ORDINARY)).isTrue();
    cluster.takeOver(2);
    assertThat(accepts(JoinTokenEvent.CREATE, TWICE.createdBy("ann"))).isTrue();
    assertThat(accepts(JoinTokenEvent.CREATE, ORDINARY)).isTrue();

    assertThat(accepts(JoinTokenEvent.USE, TWICE)).isTrue();
    assertThat(accepts(JoinTokenEvent.USE, TWICE)).isFalse();
    assertThat(accepts(JoinTokenEvent.USE, ORDINARY)).isFalse();
    assertThat(ImageSnapshot.read(ImageSnapshot.write(cluster.image)).joinTokens().values())
        .containsExactly(ORDINARY.asRevoked(), TWICE.createdBy("ann").usedOnce().usedOnce());
  }

  @Test
  @Tag("slow")
  void fullTableAcceptsRevocationsAndEmptiesAfterExpiry() {
    for (int i = 0; i < JoinTokenChanges.MAX_TOKENS; i++) {
      assertThat(accepts(JoinTokenEvent.CREATE, token("t" + i, 1))).isTrue();
    }
    wallMs = EXPIRY_MS + JoinTokenChanges.RETENTION_MS - 1;
    assertThat(accepts(JoinTokenEvent.CREATE, TWICE)).isFalse();
    assertThat(accepts(JoinTokenEvent.USE, ORDINARY)).isTrue();
    assertThat(accepts(JoinTokenEvent.REVOKE, ORDINARY)).isTrue();

    wallMs++;
    assertThat(accepts(JoinTokenEvent.CREATE, TWICE)).isTrue();
    assertThat(cluster.image.joinTokens().values()).containsExactly(TWICE);
  }
}
