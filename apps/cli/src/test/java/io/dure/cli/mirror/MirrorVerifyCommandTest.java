package io.dure.cli.mirror;

import static io.dure.cli.mirror.MirrorVerifyCommand.notCopied;
import static io.dure.cli.mirror.Reports.REACHABLE;
import static io.dure.cli.mirror.Reports.copying;
import static io.dure.cli.mirror.Reports.mirror;
import static io.dure.cli.mirror.Reports.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorPhase;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.SyncStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class MirrorVerifyCommandTest {
  private static MirrorReport report(SyncStatus sync, MirrorPhase phase) {
    return mirror(sync, topic("a", phase, copying(0, 7, 7)));
  }

  private static List<String> listed(MirrorReport mirror) throws Exception {
    AdminCalls admin =
        new AdminCalls() {
          @Override
          @SuppressWarnings("unchecked")
          public <R> R call(AdminRequest<R> request) {

            return (R) new MirrorAdminRequest.ListMissingCopies.Response(List.of("Topic 'new'"));
          }
        };
    return notCopied(admin, mirror);
  }

  @Test
  void sourceIsListedWhateverTheStatusSays() throws Exception {
    assertThat(listed(report(REACHABLE, MirrorPhase.FOLLOWING))).containsExactly("Topic 'new'");
    assertThat(listed(report(REACHABLE, MirrorPhase.CATCHING_UP))).containsExactly("Topic 'new'");
  }

  @Test
  void copiesAreKnownOnlyWhileTheSourceIsRead() throws Exception {
    MirrorReport following = report(REACHABLE, MirrorPhase.FOLLOWING);
    assertThat(
            List.of(
                listed(SampleMirrors.paused(following)),
                listed(report(REACHABLE, MirrorPhase.SEALING)),
                listed(report(REACHABLE, MirrorPhase.FAILING_OVER))))
        .allSatisfy(
            it -> assertThat(it).singleElement().asString().contains("unknown", "--topics"));
  }
}
