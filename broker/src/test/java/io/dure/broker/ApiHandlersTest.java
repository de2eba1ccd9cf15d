package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.quota.QuotaWindow;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.FakeLoggers;
import io.dure.broker.request.FakeVolume;
import io.dure.broker.request.TlsStores;
import io.dure.group.GroupSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.txn.TxnSettings;
import io.dure.wire.Apis;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ApiHandlersTest {
  private final FakeCluster cluster = new FakeCluster();

  @Test
  void everySupportedApiHasHandler() {
    ApiHandlers apis =
        ApiHandlers.of(
            new BrokerServices(
                cluster,
                new FakePartitions() {
                  @Override
                  public void listen(String topic, LeadershipListener listener) {}
                },
                () -> {
                  throw new AssertionError("unexpected request to the metadata quorum");
                },
                BrokerSettings.DEFAULT,
                GroupSettings.DEFAULTS,
                TxnSettings.DEFAULTS,
                List.of(),
                1 << 20,
                new FakeVolume(),
                new FakeLoggers(),
                (what, who) -> {},
                Optional.empty(),
                () -> AdminFixture.STATUS,
                Optional.empty(),
                CertificateAuthorities.NONE,
                TlsStores.NONE,
                QuotaWindow.DEFAULT,
                (_, _) -> {
                  throw new AssertionError("unexpected connection to a source");
                },
                MemoryBudgets.ofHeap(1L << 30),
                new Clock() {
                  @Override
                  public long nowMs() {
                    return 0;
                  }

                  @Override
                  public long wallMs() {
                    return 0;
                  }
                },
                new FakeRng(),
                cluster.loop,
                Runnable::run));

    assertThat(apis.dispatcher().served())
        .containsExactlyInAnyOrderElementsOf(Apis.table().keySet());
  }
}
