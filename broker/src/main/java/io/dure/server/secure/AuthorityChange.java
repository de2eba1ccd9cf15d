package io.dure.server.secure;

import static io.dure.base.ProgramName.DURE;

import io.dure.pki.Authorities;
import io.dure.pki.ClusterAuthority;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The steps by which the nodes of a cluster replace their certificate authority: all trust a
 * further one, then have their certificates from it, and then trust the earlier one no more. Each
 * method returns the authorities that all nodes are to have after its step, by what each node has
 * now. A step that some nodes have missed can be repeated.
 */
final class AuthorityChange {
  private AuthorityChange() {}

  /** The step cannot be taken now; the text says what to do first. */
  static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    Refused(String reason) {
      super(reason);
    }
  }

  /** Nodes trust a further authority beside the one of their certificates; it is made if needed. */
  static Authorities add(SortedMap<Integer, Authorities> nodes, Instant now)
      throws Refused, GeneralSecurityException {
    ClusterAuthority current = first(nodes);
    for (Map.Entry<Integer, Authorities> node : nodes.entrySet()) {
      if (!node.getValue().current().equals(current)) {
        throw new Refused(
            ("node %d has its certificate from %s and node %d from %s; choose one first with "
                    + DURE
                    + " ca use NAME")
                .formatted(nodes.firstKey(), current, node.getKey(), node.getValue().current()));
      }
    }
    Optional<ClusterAuthority> further =
        nodes.values().stream().flatMap(each -> each.other().stream()).findFirst();
    return new Authorities(
        current, Optional.of(further.isPresent() ? further.get() : ClusterAuthority.create(now)));
  }

  /** Nodes have their certificates from an authority that all of them trust. */
  static Authorities use(SortedMap<Integer, Authorities> nodes, String name) throws Refused {
    ClusterAuthority wanted = find(nodes, name);
    var all = new HashSet<ClusterAuthority>();
    nodes.values().forEach(each -> all.addAll(each.trusted()));
    for (Map.Entry<Integer, Authorities> node : nodes.entrySet()) {
      List<ClusterAuthority> trusted = node.getValue().trusted();
      if (!trusted.containsAll(all)) {
        throw new Refused(
            ("node %d trusts only %s; first have all nodes trust the same ones: "
                    + DURE
                    + " ca add")
                .formatted(node.getKey(), names(trusted)));
      }
    }
    all.remove(wanted);
    return new Authorities(wanted, all.stream().findFirst());
  }

  /** Nodes trust an authority no more from which none has its certificate. */
  static Authorities drop(SortedMap<Integer, Authorities> nodes, String name) throws Refused {
    ClusterAuthority unwanted = find(nodes, name);
    for (Map.Entry<Integer, Authorities> node : nodes.entrySet()) {
      if (node.getValue().current().equals(unwanted)) {
        throw new Refused(
            ("node %d has its certificate from %s; first have all nodes take theirs from another: "
                    + DURE
                    + " ca use NAME")
                .formatted(node.getKey(), name));
      }
    }
    return Authorities.only(first(nodes));
  }

  private static ClusterAuthority first(SortedMap<Integer, Authorities> nodes) {
    return nodes.sequencedValues().getFirst().current();
  }

  private static ClusterAuthority find(SortedMap<Integer, Authorities> nodes, String name)
      throws Refused {
    List<ClusterAuthority> all =
        nodes.values().stream().flatMap(each -> each.trusted().stream()).distinct().toList();
    return all.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new Refused("no node trusts an authority %s; there is %s".formatted(name, names(all))));
  }

  private static String names(List<ClusterAuthority> authorities) {
    return authorities.stream().map(ClusterAuthority::name).collect(Collectors.joining(" and "));
  }
}
