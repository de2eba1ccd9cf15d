package io.dure.server.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.pki.Authorities;
import io.dure.pki.ClusterAuthority;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps by which nodes replace their authority, also when some nodes have missed one. */
class AuthorityChangeTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");

  private ClusterAuthority first;
  private ClusterAuthority second;

  @BeforeEach
  void create() throws Exception {
    first = ClusterAuthority.create(NOW);
    second = ClusterAuthority.create(NOW);
  }

  private static Authorities both(ClusterAuthority current, ClusterAuthority other) {
    return new Authorities(current, Optional.of(other));
  }

  private static SortedMap<Integer, Authorities> nodes(Authorities... each) {
    var nodes = new TreeMap<Integer, Authorities>();
    for (Authorities has : each) {
      nodes.put(nodes.size() + 1, has);
    }
    return nodes;
  }

  @Test
  void nodesThatAreOneStepApartCanConnect() throws Exception {
    Authorities before = Authorities.only(first);
    Authorities added = AuthorityChange.add(nodes(before, before), NOW);
    String name = added.trusted().getLast().name();
    Authorities used = AuthorityChange.use(nodes(added, added), name);
    Authorities dropped = AuthorityChange.drop(nodes(used, used), first.name());

    assertThat(used.current().name()).isEqualTo(name);
    assertThat(dropped).isEqualTo(Authorities.only(used.current()));
    List<Authorities> steps = List.of(before, added, used, dropped);
    for (int i = 1; i < steps.size(); i++) {
      assertThat(steps.get(i - 1).connectsWith(steps.get(i))).isTrue();
      assertThat(steps.get(i).connectsWith(steps.get(i - 1))).isTrue();
    }
    assertThat(before.connectsWith(used)).isFalse();
    assertThat(added.connectsWith(dropped)).isFalse();
  }

  @Test
  void aStepThatSomeNodesMissedIsRepeated() throws Exception {
    Authorities only = Authorities.only(first);
    Authorities added = both(first, second);
    Authorities used = both(second, first);

    assertThat(AuthorityChange.add(nodes(only, added), NOW)).isEqualTo(added);
    assertThat(AuthorityChange.use(nodes(used, added), second.name())).isEqualTo(used);
    assertThat(AuthorityChange.drop(nodes(Authorities.only(second), used), first.name()))
        .isEqualTo(Authorities.only(second));
  }

  @Test
  void theWayBackIsOpenUntilTheEarlierOneIsDropped() throws Exception {
    Authorities added = both(first, second);
    Authorities used = both(second, first);

    assertThat(AuthorityChange.use(nodes(used, used), first.name())).isEqualTo(added);
    assertThat(AuthorityChange.drop(nodes(added, added), second.name()))
        .isEqualTo(Authorities.only(first));
  }

  @Test
  void aStepThatWouldPartTheNodesIsRefused() {
    Authorities only = Authorities.only(first);
    Authorities added = both(first, second);
    Authorities used = both(second, first);

    assertThatThrownBy(() -> AuthorityChange.use(nodes(added, only), second.name()))
        .hasMessageContaining("node 2 trusts only " + first.name())
        .hasMessageContaining("ca add");
    assertThatThrownBy(() -> AuthorityChange.drop(nodes(used, added), first.name()))
        .hasMessageContaining("node 2 has its certificate from " + first.name());
    assertThatThrownBy(() -> AuthorityChange.add(nodes(used, added), NOW))
        .hasMessageContaining("choose one first");
    assertThatThrownBy(() -> AuthorityChange.use(nodes(only), "other"))
        .hasMessageContaining("no node trusts an authority other; there is " + first.name());
  }
}
