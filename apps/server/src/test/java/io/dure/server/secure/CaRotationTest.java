package io.dure.server.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.pki.ClusterCa;
import io.dure.pki.TrustedCas;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the steps of a CA rotation, including the case in which some brokers have missed a step.
 */
class CaRotationTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");

  private ClusterCa first;
  private ClusterCa second;

  @BeforeEach
  void create() throws Exception {
    first = ClusterCa.create(NOW);
    second = ClusterCa.create(NOW);
  }

  private static TrustedCas both(ClusterCa current, ClusterCa other) {
    return new TrustedCas(current, Optional.of(other));
  }

  private static SortedMap<Integer, TrustedCas> nodes(TrustedCas... each) {
    var nodes = new TreeMap<Integer, TrustedCas>();
    for (TrustedCas has : each) {
      nodes.put(nodes.size() + 1, has);
    }
    return nodes;
  }

  @Test
  void brokersOneStepApartCanConnect() throws Exception {
    TrustedCas before = TrustedCas.only(first);
    TrustedCas added = CaRotation.add(nodes(before, before), NOW);
    String name = added.trusted().getLast().name();
    TrustedCas used = CaRotation.use(nodes(added, added), name);
    TrustedCas dropped = CaRotation.drop(nodes(used, used), first.name());

    assertThat(used.current().name()).isEqualTo(name);
    assertThat(dropped).isEqualTo(TrustedCas.only(used.current()));
    List<TrustedCas> steps = List.of(before, added, used, dropped);
    for (int i = 1; i < steps.size(); i++) {
      assertThat(steps.get(i - 1).isCompatibleWith(steps.get(i))).isTrue();
      assertThat(steps.get(i).isCompatibleWith(steps.get(i - 1))).isTrue();
    }
    assertThat(before.isCompatibleWith(used)).isFalse();
    assertThat(added.isCompatibleWith(dropped)).isFalse();
  }

  @Test
  void partiallyAppliedStepCanBeRetried() throws Exception {
    TrustedCas only = TrustedCas.only(first);
    TrustedCas added = both(first, second);
    TrustedCas used = both(second, first);

    assertThat(CaRotation.add(nodes(only, added), NOW)).isEqualTo(added);
    assertThat(CaRotation.use(nodes(used, added), second.name())).isEqualTo(used);
    assertThat(CaRotation.drop(nodes(TrustedCas.only(second), used), first.name()))
        .isEqualTo(TrustedCas.only(second));
  }

  @Test
  void rotationCanBeRolledBackUntilOldCaIsDropped() throws Exception {
    TrustedCas added = both(first, second);
    TrustedCas used = both(second, first);

    assertThat(CaRotation.use(nodes(used, used), first.name())).isEqualTo(added);
    assertThat(CaRotation.drop(nodes(added, added), second.name()))
        .isEqualTo(TrustedCas.only(first));
  }

  @Test
  void stepThatWouldDisconnectBrokersIsRejected() {
    TrustedCas only = TrustedCas.only(first);
    TrustedCas added = both(first, second);
    TrustedCas used = both(second, first);

    assertThatThrownBy(() -> CaRotation.use(nodes(added, only), second.name()))
        .hasMessageContaining("broker 2 trusts only " + first.name())
        .hasMessageContaining("ca add");
    assertThatThrownBy(() -> CaRotation.drop(nodes(used, added), first.name()))
        .hasMessageContaining("the certificate of broker 2 was issued by " + first.name());
    assertThatThrownBy(() -> CaRotation.add(nodes(used, added), NOW))
        .hasMessageContaining("first choose one CA");
    assertThatThrownBy(() -> CaRotation.use(nodes(only), "other"))
        .hasMessageContaining("no broker trusts a CA named other; trusted CAs: " + first.name());
  }
}
