package io.dure.cli.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Verifies how the responses of the Kubernetes API are read. */
class KubernetesCommandTest {
  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  private static Optional<String> address(String loadBalancer) throws IOException {
    return KubernetesCommand.address(json("{'status': {'loadBalancer': " + loadBalancer + "}}"));
  }

  @Test
  void nodeWithoutTheLabelIsRejected() throws IOException {
    JsonNode node = json("{'metadata': {'name': 'n1', 'labels': {'k8s.io/zone': 'a'}}}");

    assertThat(KubernetesCommand.label(node, "k8s.io/zone")).isEqualTo("a");
    assertThatThrownBy(() -> KubernetesCommand.label(node, "rack"))
        .hasMessageContaining("the node n1 has no label rack");
  }

  @Test
  void loadBalancerPrefersItsHostName() throws IOException {
    assertThat(address("{}")).isEmpty();
    assertThat(address("{'ingress': [{'ip': '10.0.0.1'}]}")).contains("10.0.0.1");
    assertThat(address("{'ingress': [{'ip': '10.0.0.1', 'hostname': 'lb'}]}")).contains("lb");
  }
}
