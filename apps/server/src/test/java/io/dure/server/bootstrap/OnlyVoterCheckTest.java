package io.dure.server.bootstrap;

import static io.dure.server.bootstrap.OnlyVoterCheck.GRACE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a broker may start if its data directory lists it as the only voter. */
class OnlyVoterCheckTest {
  private static final List<Endpoint> PEERS =
      List.of(new Endpoint("b", 9092), new Endpoint("c", 9092));
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final OnlyVoterCheck configured = new OnlyVoterCheck(PEERS, true);

  @Test
  void singleBrokerStartsImmediately() {
    assertThat(new OnlyVoterCheck(List.of(), false).mayStart(0)).isTrue();
  }

  @Test
  void storedAddressesDelayStartOnlyForGracePeriod() {
    var remembered = new OnlyVoterCheck(PEERS, false);

    assertThat(remembered.mayStart(GRACE_MS - 1)).isFalse();
    assertThat(remembered.mayStart(GRACE_MS)).isTrue();
  }

  @Test
  void unreachableConfiguredAddressesBlockStart() {
    configured.onMember(
        TWO); // An incoming hello does not confirm that this broker's data directory is current.

    assertThat(configured.mayStart(Long.MAX_VALUE)).isFalse();
    assertThat(configured.describeWait()).contains("b:9092", "without --cluster and --join");
  }

  @Test
  void responseOfOneMemberSufficesAfterGracePeriod() {
    configured.onMember(TWO);
    configured.onResponse(TWO);

    assertThat(configured.mayStart(GRACE_MS - 1)).isFalse();
    assertThat(configured.mayStart(GRACE_MS)).isTrue();
  }

  @Test
  void brokersWithEmptyDirectoriesSufficeOnlyIfAllRespond() {
    configured.onResponse(TWO);
    assertThat(configured.mayStart(Long.MAX_VALUE)).isFalse();

    configured.onResponse(THREE);
    assertThat(configured.mayStart(0)).isTrue();
  }

  @Test
  void reportOfLaterStateEndsWait() {
    configured.onOutdated();

    assertThat(configured.mayStart(0)).isTrue();
  }
}
