package io.dure.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeCluster;
import io.dure.broker.request.Allowance;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotaEntity.Kind;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.text.QuotaWait;
import io.dure.wire.ConnectionSignals;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which clients a quota applies to and how long they are throttled. */
class ClientQuotasTest {
  private static final Optional<String> ANY = Optional.empty();
  private static final Optional<String> ANN = Optional.of("ann");
  private static final Optional<String> LOADER = Optional.of("loader");

  private final FakeCluster cluster = new FakeCluster();
  private final ClientQuotas quotas = cluster.quotas();
  private final List<Long> pauses = new ArrayList<>();

  private final class Signals implements ConnectionSignals {
    @Override
    public void whenClosed(String name, Runnable then) {}

    @Override
    public void whenAwaited(Runnable then) {}

    @Override
    public void closeAfterResponses() {}

    @Override
    public boolean tryPromptRefresh(long failureMs) {
      return false;
    }

    @Override
    public long pause(long ms) {
      pauses.add(ms);
      return ms;
    }
  }

  private Allowance of(String user, String clientId, int bytes) {
    return quotas.of("User:" + user, clientId, bytes, new Signals());
  }

  private int produce(String user, String clientId, int bytes) {
    Allowance allowance = of(user, clientId, bytes);
    allowance.countProduce();
    return allowance.waitMs();
  }

  private void set(QuotaKind kind, Map<Kind, Optional<String>> of, double value) {
    cluster.write(
        new MetadataRecord.QuotaChanged(QuotaEntity.of(of), kind.key(), Optional.of(value)));
  }

  private static Map<Kind, Optional<String>> both(Optional<String> user, Optional<String> id) {
    return Map.of(Kind.USER, user, Kind.CLIENT_ID, id);
  }

  @Test
  void mostSpecificQuotaAppliesWithKafkaPrecedence() {
    List<Map<Kind, Optional<String>>> order =
        List.of(
            both(ANN, LOADER),
            both(ANN, ANY),
            Map.of(Kind.USER, ANN),
            both(ANY, LOADER),
            both(ANY, ANY),
            Map.of(Kind.USER, ANY),
            Map.of(Kind.CLIENT_ID, LOADER),
            Map.of(Kind.CLIENT_ID, ANY));
    for (int i = order.size() - 1; i >= 0; i--) {
      assertThat(of("ann", "loader", 1).fetchBytes())
          .isEqualTo(i == order.size() - 1 ? Integer.MAX_VALUE : 11 * (i + 2));
      set(QuotaKind.FETCH, order.get(i), i + 1);
      assertThat(of("ann", "loader", 1).fetchBytes()).isEqualTo(11 * (i + 1));
    }
    assertThat(of("bob", "other", 1).fetchBytes()).isEqualTo(55);
  }

  @Test
  void usageIsNotTrackedWithoutQuotas() {
    assertThat(of("ann", "loader", 1)).isSameAs(Allowance.UNLIMITED);
    assertThat(cluster.loop.timers()).isZero();
  }

  @Test
  void membersShareTheRatesOfTheirTeamBesideTheirOwn() {
    var limits =
        new Team.Limits(Optional.empty(), Optional.empty(), Optional.of(100L), Optional.of(200L));
    cluster.write(
        new MetadataRecord.TeamChanged(new Team("web", "web.", List.of(), limits)),
        new MetadataRecord.TeamMemberChanged(new TeamMember("User:ann", "web", TeamRole.WRITER)),
        new MetadataRecord.TeamMemberChanged(new TeamMember("User:bob", "web", TeamRole.WRITER)));

    assertThat(produce("ann", "a", 1_000)).isZero();
    assertThat(produce("bob", "b", 600)).isEqualTo(5_000);
    assertThat(produce("eve", "a", 1_000_000)).isZero();
    assertThat(quotas.recentWaits())
        .map(it -> it.doublingCommand())
        .containsExactly("team alter web --produce 200");

    set(QuotaKind.PRODUCE, Map.of(Kind.USER, ANN), 1e9);
    assertThat(produce("ann", "a", 100)).as("a larger quota of its own").isEqualTo(6_000);
    set(QuotaKind.FETCH, Map.of(Kind.USER, ANN), 10);
    assertThat(of("ann", "a", 1).fetchBytes()).isEqualTo(110);
    assertThat(of("bob", "b", 1).tryCountFetch(2_400)).isTrue();
    assertThat(of("ann", "a", 1).tryStartFetch()).isFalse();
  }

  @Test
  void onlyUserOverQuotaIsThrottled() {
    set(QuotaKind.PRODUCE, Map.of(Kind.USER, ANN), 100);

    assertThat(produce("ann", "a", 1_000)).isZero();
    assertThat(produce("ann", "b", 600)).isEqualTo(5_000);
    assertThat(produce("bob", "a", 1_000_000)).isZero();
    assertThat(pauses).containsExactly(5_000L);
    assertThat(quotas.throttleTimes().all())
        .containsExactly(new ThrottleTimes.Throttled(QuotaKind.PRODUCE, "user ann", 5_000));

    cluster.loop.advance(5_000);
    assertThat(produce("ann", "a", 0)).isZero();
  }

  @Test
  void recentThrottlesReportQuotaAndExpireAfterTenMinutes() {
    set(QuotaKind.PRODUCE, Map.of(Kind.CLIENT_ID, ANY), 100);
    produce("ann", "an id", 1_600);
    cluster.loop.advance(7_000);

    assertThat(quotas.recentWaits())
        .containsExactly(
            new QuotaWait(
                "client-id an id",
                "producer_byte_rate",
                100,
                Map.of("client-id", ""),
                5_000,
                2_000));

    cluster.loop.advance(11 * 60_000);
    assertThat(quotas.recentWaits()).isEmpty();
  }

  @Test
  void recentThrottlesOmitAChangedOrRemovedQuota() {
    Map<Kind, Optional<String>> ann = Map.of(Kind.USER, ANN);
    set(QuotaKind.PRODUCE, ann, 100);
    produce("ann", "a", 1_600);
    assertThat(quotas.recentWaits()).hasSize(1);

    set(QuotaKind.PRODUCE, ann, 200);
    assertThat(quotas.recentWaits()).isEmpty();

    cluster.write(
        new MetadataRecord.QuotaChanged(
            QuotaEntity.of(ann), QuotaKind.PRODUCE.key(), Optional.empty()));
    assertThat(quotas.recentWaits()).isEmpty();
  }

  @Test
  void defaultClientIdQuotaAppliesPerClientId() {
    set(QuotaKind.PRODUCE, Map.of(Kind.CLIENT_ID, ANY), 100);

    assertThat(produce("ann", "a", 1_000)).isZero();
    assertThat(produce("ann", "b", 1_000)).isZero();
    assertThat(produce("bob", "a", 200)).isEqualTo(1_000);
  }

  @Test
  void responseReportsRemainingThrottleTime() {
    set(QuotaKind.PRODUCE, Map.of(Kind.USER, ANN), 100);
    Allowance allowance = of("ann", "a", 2_100);
    allowance.countProduce();

    cluster.loop.advance(4_000);
    assertThat(allowance.waitMs()).isEqualTo(6_000);
    cluster.loop.advance(7_000);
    assertThat(allowance.waitMs()).isZero();
  }

  /** Otherwise a batch that is larger than the quota for one window could never be read. */
  @Test
  void fetchMayExceedQuotaOnceAndNextFetchIsThrottled() {
    set(QuotaKind.FETCH, Map.of(Kind.USER, ANN), 100);

    Allowance first = of("ann", "a", 1);
    assertThat(first.tryCountFetch(3_100)).isTrue();
    assertThat(first.waitMs()).isEqualTo(20_000);
    Allowance onAnotherConnection = of("ann", "a", 1);
    assertThat(onAnotherConnection.tryCountFetch(1)).isFalse();
    assertThat(onAnotherConnection.waitMs()).isEqualTo(20_000);
    assertThat(of("ann", "a", 1).tryCountFetch(0)).isTrue();
  }

  @Test
  void changedQuotaAppliesToNextRequest() {
    set(QuotaKind.PRODUCE, Map.of(Kind.USER, ANN), 100);
    assertThat(produce("ann", "a", 2_100)).isEqualTo(10_000);

    set(QuotaKind.PRODUCE, Map.of(Kind.USER, ANN), 1_000);
    assertThat(produce("ann", "a", 1)).isZero();
  }

  @Test
  void connectionThrottleTimeIsBounded() throws Exception {
    InetAddress address = InetAddress.ofLiteral("10.0.0.7");
    set(QuotaKind.CONNECTIONS, Map.of(Kind.IP, Optional.of("10.0.0.7")), 2);
    set(QuotaKind.CONNECTIONS, Map.of(Kind.IP, ANY), 1_000);

    for (int i = 0; i < 22; i++) {
      assertThat(quotas.connectionWaitMs(address)).isZero();
    }
    assertThat(quotas.connectionWaitMs(address)).isEqualTo(500);
    assertThat(quotas.connectionWaitMs(address)).isEqualTo(1_000);
    assertThat(quotas.connectionWaitMs(InetAddress.ofLiteral("10.0.0.8"))).isZero();
    for (int i = 0; i < 100; i++) {
      assertThat(quotas.connectionWaitMs(address)).isLessThanOrEqualTo(30_000);
    }
    cluster.loop.advance(30_000);
    assertThat(quotas.connectionWaitMs(address)).isEqualTo(500);
  }
}
