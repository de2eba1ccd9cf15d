package io.dure.server.bootstrap;

import static io.dure.server.bootstrap.OnlyVoterCheck.GRACE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a broker may start whose data directory says that it is the only voter. */
class OnlyVoterCheckTest {
  private static final List<Endpoint> PEERS =
      List.of(new Endpoint("b", 9092), new Endpoint("c", 9092));
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final OnlyVoterCheck named = new OnlyVoterCheck(PEERS, true);

  @Test
  void singleBrokerStartsAtOnce() {
    assertThat(new OnlyVoterCheck(List.of(), false).mayStart(0)).isTrue();
  }

  @Test
  void rememberedAddressesDelayStartOnlyForGracePeriod() {
    var remembered = new OnlyVoterCheck(PEERS, false);

    assertThat(remembered.mayStart(GRACE_MS - 1)).isFalse();
    assertThat(remembered.mayStart(GRACE_MS)).isTrue();
  }

  @Test
  void unreachableNamedAddressesBlockStart() {
    named.onMember(TWO); // an incoming hello says nothing about this broker's directory

    assertThat(named.mayStart(Long.MAX_VALUE)).isFalse();
    assertThat(named.describeWait()).contains("b:9092", "without --cluster and --join");
  }

  @Test
  void responseOfOneMemberSufficesAfterGracePeriod() {
    named.onMember(TWO);
    named.onResponse(TWO);

    assertThat(named.mayStart(GRACE_MS - 1)).isFalse();
    assertThat(named.mayStart(GRACE_MS)).isTrue();
  }

  @Test
  void brokersWithEmptyDirectoriesSufficeOnlyIfAllRespond() {
    named.onResponse(TWO);
    assertThat(named.mayStart(Long.MAX_VALUE)).isFalse();

    named.onResponse(THREE);
    assertThat(named.mayStart(0)).isTrue();
  }

  @Test
  void reportOfLaterStateEndsWait() {
    named.onOutdated();

    assertThat(named.mayStart(0)).isTrue();
  }
}
