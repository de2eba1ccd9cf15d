package io.dure.backup.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.host.BackupServices;
import io.dure.backup.host.StoreTasks;
import io.dure.backup.store.TestSettings;
import io.dure.base.Clock;
import io.dure.broker.BrokerParts;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakeLoop;
import io.dure.rpc.BackupRequest.DescribeSettings;
import io.dure.runtime.peer.RequestHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SettingsReportTest implements Clock {
  private final FakeLoop loop = new FakeLoop();
  private final List<Runnable> submitted = new ArrayList<>();
  private final RequestHandlers peers = new RequestHandlers();
  private final List<Optional<DescribeSettings.Response>> responses = new ArrayList<>();

  SettingsReportTest() {
    var tasks =
        new StoreTasks(
            (_, task) -> {
              submitted.add(task);
              return () -> submitted.remove(task);
            },
            this,
            loop);
    var services =
        new BackupServices(
            new FakeCluster(),
            null,
            TestSettings.of(Map.of("backup.secret", "a long secret")),
            BrokerParts.SETTINGS,
            null,
            tasks,
            null,
            this,
            null,
            loop);
    new SettingsReport(services, List.of()).registerWith(peers);
  }

  @Override
  public long nowMs() {
    return loop.nowMs();
  }

  @Override
  public long wallMs() {
    return 0;
  }

  @Test
  void repeatedRequestsShareOneDigest() {
    request();
    request();
    assertThat(submitted).hasSize(1);
    assertThat(responses).isEmpty();

    submitted.removeFirst().run();
    loop.turn();
    request();

    assertThat(submitted).isEmpty();
    assertThat(responses)
        .hasSize(3)
        .allSatisfy(it -> assertThat(it.orElseThrow().secretDigest()).isPresent());
  }

  private void request() {
    peers.handle(new DescribeSettings(), responses::add);
    loop.turn();
  }
}
