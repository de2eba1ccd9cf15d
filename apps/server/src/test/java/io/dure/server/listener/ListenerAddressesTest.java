package io.dure.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.wire.ListenerAddress;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a client receives the advertised addresses of the listener that it connected to.
 */
class ListenerAddressesTest {
  private static final Endpoint INSIDE = new Endpoint("0.0.0.0", 9092);
  private static final Endpoint OUTSIDE = new Endpoint("10.0.0.1", 9094);
  private static final BrokerImage SELF = broker(1);
  private static final BrokerImage OTHER = broker(2);

  private final ListenerAddresses addresses =
      new ListenerAddresses(
          new NodeId(1),
          List.of(localListener("IN", SELF.endpoint(), INSIDE), localListener("OUT", "public-1")));

  private static BrokerImage broker(int node) {
    return new BrokerImage(
        new NodeId(node),
        new UUID(0, node),
        new Incarnation(node),
        new Endpoint("inside-" + node, 9092),
        Optional.empty(),
        List.of(),
        false,
        true,
        true);
  }

  private static ListenerAddresses.LocalListener localListener(String name, String advertised) {
    return localListener(name, new Endpoint(advertised, 9094), OUTSIDE);
  }

  private static ListenerAddresses.LocalListener localListener(
      String name, Endpoint advertised, Endpoint bound) {
    return new ListenerAddresses.LocalListener(new ListenerAddress(name, advertised), bound, false);
  }

  private static PeerHello hello(ListenerAddress... additional) {
    return new PeerHello(
            OTHER.node(), OTHER.process(), Optional.empty(), OTHER.endpoint(), List.of(), List.of())
        .withListeners(List.of(additional));
  }

  @Test
  void interBrokerListenerUsesAddressesFromMetadata() {
    Endpoint arrivedAt = new Endpoint("10.0.0.1", 9092);

    assertThat(addresses.of(SELF, arrivedAt)).contains(SELF.endpoint());
    assertThat(addresses.of(OTHER, arrivedAt)).contains(OTHER.endpoint());
  }

  @Test
  void otherListenersUseAddressesFromHellos() {
    var second = new ListenerAddress("OUT", new Endpoint("public-2", 1));

    assertThat(addresses.of(SELF, OUTSIDE)).contains(new Endpoint("public-1", 9094));
    assertThat(addresses.of(OTHER, OUTSIDE)).isEmpty();
    addresses.onHello(hello(new ListenerAddress("ELSEWHERE", new Endpoint("x", 1)), second));
    assertThat(addresses.of(OTHER, OUTSIDE)).contains(second.address());
    addresses.onHello(hello());
    assertThat(addresses.of(OTHER, OUTSIDE)).isEmpty();
  }

  @Test
  void wildcardListenerAdvertisesAddressUsedByClient() {
    var everywhere =
        new ListenerAddresses(
            new NodeId(1),
            List.of(
                new ListenerAddresses.LocalListener(
                    new ListenerAddress("IN", SELF.endpoint()), INSIDE, true)));
    Endpoint used = new Endpoint("192.168.0.7", 9092);

    assertThat(everywhere.of(SELF, used)).contains(used);
    assertThat(everywhere.of(OTHER, used)).contains(OTHER.endpoint());
    assertThat(everywhere.of(SELF, new Endpoint("", 0))).contains(SELF.endpoint());
  }
}
