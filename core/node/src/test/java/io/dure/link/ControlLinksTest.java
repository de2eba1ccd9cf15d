package io.dure.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.link.ControlLinks.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The links of broker 1. */
class ControlLinksTest {
  private static final PeerProcess ONE = process(1, "broker-1");
  private static final PeerProcess TWO = process(2, "broker-2");
  private static final PeerProcess THREE = process(3, "broker-3");
  private static final Map<NodeId, Endpoint> MEMBERS =
      Map.of(TWO.node(), TWO.endpoint(), THREE.node(), THREE.endpoint());
  private static final Endpoint ALIAS = address("alias");

  private final List<String> effects = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final ControlLinks links =
      new ControlLinks(
          ONE::endpoint,
          new ControlLinks.Host() {
            @Override
            public void connect(Endpoint address) {
              effects.add("connect " + address.host());
            }

            @Override
            public void disconnect(NodeId node, String reason) {
              effects.add("disconnect " + node.value());
            }

            @Override
            public void onExit(NodeId node) {
              effects.add("exit " + node.value());
            }

            @Override
            public void schedule(long delayMs, Runnable task) {
              timers.add(task);
            }
          });

  @Test
  void namesThatLeadToOtherBrokersAreTriedUntilTheyAreCorrect() {
    links.addStored(List.of(TWO.endpoint(), THREE.endpoint()));
    assertThat(effects()).containsExactly("connect broker-2", "connect broker-3");

    assertThat(links.onRejection(TWO.endpoint(), ONE)).isFalse();
    assertThat(links.onWelcome(THREE.endpoint(), TWO)).isEqualTo(Verdict.WRONG_RESPONDER);
    assertThat(afterTimers()).containsExactly("connect broker-2", "connect broker-3");

    assertThat(links.onWelcome(TWO.endpoint(), TWO)).isEqualTo(Verdict.OPEN);
    assertThat(links.onWelcome(THREE.endpoint(), THREE)).isEqualTo(Verdict.OPEN);
    assertThat(afterTimers()).isEmpty();
  }

  /** A founder does not know yet which broker has which name. */
  @Test
  void configuredNameIsTriedAgainAlthoughItHasLedToALink() {
    links.addConfigured(THREE.endpoint());
    effects();

    assertThat(links.onWelcome(THREE.endpoint(), TWO)).isEqualTo(Verdict.OPEN);

    assertThat(afterTimers()).containsExactly("connect broker-3");
    assertThat(links.onWelcome(THREE.endpoint(), TWO)).isEqualTo(Verdict.DUPLICATE);
    assertThat(afterTimers()).containsExactly("connect broker-3");
  }

  /** The advertised address may work only for clients, as with ports published by containers. */
  @Test
  void configuredAddressIsTriedOnlyWhileAMemberHasNoLink() {
    links.addConfigured(ALIAS);
    links.onMembers(Map.of(TWO.node(), TWO.endpoint()), true);
    links.onRefused(TWO.endpoint());
    assertThat(links.onWelcome(ALIAS, TWO)).isEqualTo(Verdict.OPEN);
    effects();
    assertThat(afterTimers()).isEmpty();

    links.onDisconnected(TWO.node());
    assertThat(effects()).containsExactly("connect alias", "connect broker-2");
    links.onRefused(TWO.endpoint());
    assertThat(effects()).isEmpty();
    links.onRefused(ALIAS);
    assertThat(effects()).containsExactly("exit 2");
    assertThat(afterTimers()).containsExactlyInAnyOrder("connect alias", "connect broker-2");
  }

  @Test
  void rejectionIsReportedFromAConfiguredAddressOrTheAdvertisedOne() {
    links.addConfigured(ALIAS);
    links.onMembers(MEMBERS, false);

    assertThat(links.onRejection(ALIAS, process(7, "foreign"))).isTrue();
    assertThat(links.onRejection(TWO.endpoint(), TWO)).isTrue();
    assertThat(links.onRejection(THREE.endpoint(), process(3, "foreign"))).isFalse();
  }

  @Test
  void brokersThatSwapTheirAdvertisedAddressesAreBothLinked() {
    links.onMembers(MEMBERS, true);
    effects();

    assertThat(links.onWelcome(TWO.endpoint(), process(3, "broker-2"))).isEqualTo(Verdict.OPEN);
    assertThat(links.onWelcome(THREE.endpoint(), process(2, "broker-3"))).isEqualTo(Verdict.OPEN);

    assertThat(afterTimers()).isEmpty();
  }

  @Test
  void brokerThatAdvertisesAnotherNameIsAcceptedAtItsRegisteredAddress() {
    links.onMembers(MEMBERS, true);

    assertThat(links.onWelcome(TWO.endpoint(), process(2, "renamed"))).isEqualTo(Verdict.OPEN);
  }

  @Test
  void newProcessEndsTheLinkToItsPredecessorWhoseAddressIsThenDropped() {
    connectToAll();
    PeerProcess successor = process(2, "elsewhere");

    links.onIncoming(successor);
    assertThat(effects()).containsExactly("disconnect 2", "connect broker-2", "connect elsewhere");

    links.onFailure(TWO.endpoint(), false);
    links.onWelcome(successor.endpoint(), successor);
    assertThat(effects()).containsExactly("exit 2");
    assertThat(afterTimers()).isEmpty();
  }

  @Test
  void repeatedHelloOfOneProcessDoesNotShortenTheBackoff() {
    links.onMembers(MEMBERS, true);
    links.onIncoming(TWO);
    links.onWelcome(TWO.endpoint(), THREE);
    effects();

    links.onIncomingClosed(TWO.node());
    links.onIncoming(TWO);

    assertThat(effects()).isEmpty();
  }

  @Test
  void olderMetadataDoesNotHideTheAddressFromAHello() {
    links.onIncoming(process(2, "elsewhere"));
    links.onFailure(address("elsewhere"), false);
    links.onMembers(MEMBERS, false);
    effects();

    assertThat(afterTimers()).containsExactly("connect elsewhere");
  }

  @Test
  void attemptsEndWhenABrokerIsRemoved() {
    connectToAll();
    links.onDisconnected(THREE.node());
    links.onFailure(THREE.endpoint(), false);
    effects();

    links.onMembers(Map.of(TWO.node(), TWO.endpoint()), true);

    assertThat(effects()).containsExactly("exit 3");
    assertThat(afterTimers()).isEmpty();
  }

  private void connectToAll() {
    links.onMembers(MEMBERS, true);
    links.onWelcome(TWO.endpoint(), TWO);
    links.onWelcome(THREE.endpoint(), THREE);
    afterTimers();
  }

  private List<String> afterTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
    return effects();
  }

  /** Returns the effects since the last call. */
  private List<String> effects() {
    List<String> recent = List.copyOf(effects);
    effects.clear();
    return recent;
  }

  private static PeerProcess process(int node, String host) {
    return new PeerProcess(new NodeId(node), UUID.randomUUID(), address(host));
  }

  private static Endpoint address(String host) {
    return new Endpoint(host, 9092);
  }
}
