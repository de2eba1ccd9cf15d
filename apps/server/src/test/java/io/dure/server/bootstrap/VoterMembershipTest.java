package io.dure.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.net.login.Mechanism;
import io.dure.server.config.Config;
import io.dure.server.config.ControllerListenerSettings;
import io.dure.server.config.IgnoredKeys;
import io.dure.server.config.VoterConfig;
import io.dure.server.config.VoterSettings;
import io.dure.server.directory.MetaProperties;
import io.dure.wire.PeerHello;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests forming and joining a cluster with Kafka's voter list. */
class VoterMembershipTest {
  private static final String THREE = "1@h:9093,2@h:9094,3@h:9095";
  private static final String COMBINED = "broker,controller";

  @Test
  void initialVoterWaitsForAllOthers() throws ConfigException {
    VoterMembership membership = fresh(1, voters(THREE, COMBINED));

    assertThat(membership.onNoMemberConnected()).isFalse();
    assertThat(membership.onHello(founder(2))).isFalse();
    assertThat(membership.onHello(founder(7))).as("an unlisted broker").isFalse();
    assertThat(membership.waitsFor()).contains("3@h:9095").doesNotContain("2@h:9094");
    assertThat(membership.onHello(founder(3))).isTrue();
    assertThat(membership.voters()).contains(ids(1, 2, 3));
  }

  @Test
  void responseAtVoterAddressDoesNotCountAsHello() throws ConfigException {
    VoterConfig config = voters("1@h:9093,2@h:9094", COMBINED);

    assertThat(fresh(1, config).onLocated(config.voters().get(1), new NodeId(2))).isFalse();
  }

  @Test
  void brokerOnlyNodeNeverFormsCluster() throws ConfigException {
    VoterMembership membership = fresh(2, voters("1@h:9093", "broker"));

    assertThat(membership.onNoMemberConnected()).isFalse();
    assertThat(membership.onHello(founder(1))).isFalse();
    assertThat(membership.onHello(member(1, ids(1)))).isTrue();
    assertThat(membership.voters()).contains(ids(1));
  }

  @Test
  void onlyVoterFormsClusterAfterWaiting() throws ConfigException {
    VoterMembership membership = fresh(1, voters("1@h:9093", COMBINED));

    assertThat(membership.onHello(founder(2))).isFalse();
    assertThat(membership.onNoMemberConnected()).isTrue();
    assertThat(membership.voters()).contains(ids(1));
  }

  @Test
  void onlyVoterJoinsExistingClusterIfMemberConnects() throws ConfigException {
    VoterMembership membership = fresh(1, voters("1@h:9093", COMBINED));

    assertThat(membership.onHello(hello(2, List.of()).with(Optional.of(new UUID(1, 2)), ids(1))))
        .isTrue();
    assertThat(membership.onNoMemberConnected()).isFalse();
  }

  @Test
  void bootstrapServersFormClusterWithReportedIds() throws ConfigException {
    VoterConfig config = config(VoterSettings.BOOTSTRAP_SERVERS, "a:9093,b:9093", COMBINED);
    for (int self : List.of(5, 9)) {
      VoterMembership membership = fresh(self, config);
      membership.onHello(founder(5));
      membership.onHello(founder(6));
      membership.onLocated(config.voters().get(0), new NodeId(5));
      membership.onLocated(config.voters().get(1), new NodeId(6));

      assertThat(membership.voters())
          .isEqualTo(self == 5 ? Optional.of(ids(5, 6)) : Optional.empty());
    }
  }

  @Test
  void singleBootstrapServerOnAnotherHostIsNotThisNode() throws ConfigException {
    String key = VoterSettings.BOOTSTRAP_SERVERS;

    assertThat(fresh(2, config(key, "other:9093", COMBINED)).onNoMemberConnected()).isFalse();
    assertThat(fresh(2, config(key, "localhost:9093", COMBINED)).onNoMemberConnected()).isTrue();
  }

  @Test
  void existingDirectoryTakesPrecedenceOverVoterList() throws ConfigException {
    var alone = new MetaProperties(new NodeId(7), Optional.of(new UUID(1, 2)), ids(7), List.of());

    assertThat(new VoterMembership(voters(THREE, COMBINED), alone).voters()).contains(ids(7));
  }

  @Test
  void inconsistentVoterSettingsAreRejected() throws ConfigException {
    VoterConfig three = voters(THREE, COMBINED);

    assertThatThrownBy(() -> fresh(4, three)).hasMessageContaining("has the controller role");
    assertThatThrownBy(() -> fresh(1, voters(THREE, "broker")))
        .hasMessageContaining("is listed in");
    assertThatThrownBy(three::defaultId).hasMessageContaining("node.id");
    assertThatThrownBy(() -> fresh(1, three).onLocated(three.voters().get(1), new NodeId(3)))
        .hasMessageContaining("broker 3 listens on that address");
    assertThatThrownBy(
            () -> fresh(1, voters("1@h:9093,2@h:9094", COMBINED)).onHello(member(2, ids(2))))
        .hasMessageContaining("[1, 2] on this broker, but [1, 2, 3]");
    assertThatThrownBy(() -> voters("1@h:9093,1@g:9093", COMBINED))
        .hasMessageContaining("duplicate ID or address");
    assertThatThrownBy(() -> voters("h:9093", COMBINED)).hasMessageContaining("ID@HOST:PORT");
    assertThatThrownBy(() -> voters(THREE, "observer")).hasMessageContaining("process.roles");
  }

  @Test
  void controllerOnlyNodeAdvertisesItsVoterAddress() throws ConfigException {
    Config config =
        Config.of(
            Map.of(
                "node.id", "2",
                "process.roles", "controller",
                "listeners", "CONTROLLER://:9094",
                "controller.listener.names", "CONTROLLER",
                "inter.broker.listener.name", "PLAINTEXT",
                "controller.quorum.voters", THREE));

    assertThat(config.listeners().getFirst().advertised()).contains(new Endpoint("h", 9094));
    assertThat(IgnoredKeys.of(config)).isEmpty();
  }

  @Test
  void saslSettingsThatOnlyTheControllerListenerUsesAreApplied() throws ConfigException {
    Config config =
        Config.of(
            Map.of(
                "listeners", "SSL://:9092",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "SSL:SSL,CONTROLLER:SASL_SSL",
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.controller.protocol", "PLAIN",
                "controller.quorum.voters", THREE));

    ControllerListenerSettings listener = config.voters().orElseThrow().listener().orElseThrow();
    assertThat(listener.read(new Endpoint("h", 9093)).logins().orElseThrow().interBrokerMechanism())
        .contains(Mechanism.PLAIN);
  }

  private static VoterConfig voters(String list, String roles) throws ConfigException {
    return config(VoterSettings.VOTERS, list, roles);
  }

  private static VoterConfig config(String key, String list, String roles) throws ConfigException {
    var settings = new HashMap<>(Map.of(key, list, "process.roles", roles));
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
    return Config.of(settings).voters().orElseThrow();
  }

  private static VoterMembership fresh(int node, VoterConfig config) throws ConfigException {
    return new VoterMembership(
        config, new MetaProperties(new NodeId(node), Optional.empty(), List.of(), List.of()));
  }

  private static PeerHello hello(int node, List<String> founders) {
    return new PeerHello(
        new NodeId(node),
        new UUID(9, node),
        Optional.empty(),
        new Endpoint("h", node),
        founders,
        List.of());
  }

  private static PeerHello founder(int node) {
    return hello(node, List.of("1", "2", "3"));
  }

  private static PeerHello member(int node, List<NodeId> voters) {
    return founder(node).with(Optional.of(new UUID(1, 2)), voters);
  }

  private static List<NodeId> ids(int... values) {
    return Arrays.stream(values).mapToObj(NodeId::new).toList();
  }
}
