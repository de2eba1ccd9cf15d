package io.dure.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares {@link AclSet} with a linear search of a list. */
class AclSetTest {
  private static final int SEEDS = Seeds.scaled(60);

  @Test
  @Tag("seeds")
  void behavesLikeSetAndPreservesOldVersions() {
    for (long seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed);
      List<Acl> model = new ArrayList<>();
      AclSet acls = AclSet.EMPTY;
      for (int i = 0; i < 200; i++) {
        Acl acl = RandomAcls.acl(random);
        AclSet before = acls;
        List<Acl> modelBefore = List.copyOf(model);
        if (random.nextInt(3) == 0) {
          acls = acls.without(acl);
          model.remove(acl);
        } else {
          acls = acls.with(acl);
          if (!model.contains(acl)) {
            model.add(acl);
          }
        }
        assertThat(all(acls)).containsExactlyInAnyOrderElementsOf(model);
        assertThat(acls.size()).isEqualTo(model.size());
        assertThat(acls.contains(acl)).isEqualTo(model.contains(acl));
        assertThat(all(before)).containsExactlyInAnyOrderElementsOf(modelBefore);
      }
    }
  }

  private static List<Acl> all(AclSet acls) {
    List<Acl> all = new ArrayList<>();
    acls.forEach(all::add);
    return all;
  }

  @Test
  @Tag("seeds")
  void filtersMatchLinearSearch() {
    for (long seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed);
      List<Acl> model = RandomAcls.some(random, 80);
      AclSet acls = RandomAcls.set(model);
      for (int i = 0; i < 200; i++) {
        AclFilter filter = filter(random);
        assertThat(acls.matching(filter))
            .as("seed %d, %s", seed, filter)
            .containsExactlyInAnyOrderElementsOf(model.stream().filter(filter::matches).toList());
      }
    }
  }

  private static AclFilter filter(Random random) {
    Acl acl = RandomAcls.acl(random);
    var matches = AclFilter.NameMatch.values();
    return new AclFilter(
        some(random, acl.resource().type()),
        some(random, acl.resource().name()),
        matches[random.nextInt(matches.length)],
        some(random, acl.principal()),
        some(random, acl.host()),
        some(random, acl.operation()),
        some(random, acl.permission()));
  }

  private static <T> Optional<T> some(Random random, T value) {
    return random.nextBoolean() ? Optional.of(value) : Optional.empty();
  }

  @Test
  void exactFilterMatchesOnlyItsAcl() {
    List<Acl> model = RandomAcls.some(new Random(7), 200);
    AclSet acls = RandomAcls.set(model);

    for (Acl acl : model) {
      assertThat(acls.matching(AclFilter.of(acl))).containsExactly(acl);
    }
  }
}
