package io.dure.server.secure;

import static io.dure.text.ProgramName.DURE;

import io.dure.pki.ClusterCa;
import io.dure.pki.TrustedCas;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The steps of a CA rotation: all nodes trust an additional CA, then switch to certificates issued
 * by it, and finally stop trusting the old CA. Each method takes the current CAs of every node and
 * returns the CAs that all nodes must have after the step. A step that some nodes have missed can
 * be repeated.
 */
final class CaRotation {
  private CaRotation() {}

  /** Thrown if the step is not possible yet. The message explains what to do first. */
  static final class Rejected extends Exception {
    private static final long serialVersionUID = 1L;

    Rejected(String reason) {
      super(reason);
    }
  }

  /**
   * Adds a second trusted CA alongside the one that issued the nodes' certificates, creating it if
   * necessary.
   */
  static TrustedCas add(SortedMap<Integer, TrustedCas> nodes, Instant now)
      throws Rejected, GeneralSecurityException {
    ClusterCa current = first(nodes);
    for (Map.Entry<Integer, TrustedCas> node : nodes.entrySet()) {
      if (!node.getValue().current().equals(current)) {
        throw new Rejected(
            ("the certificate of broker %d was issued by %s, and that of broker %d by %s;"
                    + " first choose one CA with "
                    + DURE
                    + " ca use NAME")
                .formatted(nodes.firstKey(), current, node.getKey(), node.getValue().current()));
      }
    }
    Optional<ClusterCa> further =
        nodes.values().stream().flatMap(each -> each.other().stream()).findFirst();
    return new TrustedCas(
        current, Optional.of(further.isPresent() ? further.get() : ClusterCa.create(now)));
  }

  /** Switches the nodes' certificates to a CA that all of them trust. */
  static TrustedCas use(SortedMap<Integer, TrustedCas> nodes, String name) throws Rejected {
    ClusterCa wanted = find(nodes, name);
    var all = new HashSet<ClusterCa>();
    nodes.values().forEach(each -> all.addAll(each.trusted()));
    for (Map.Entry<Integer, TrustedCas> node : nodes.entrySet()) {
      List<ClusterCa> trusted = node.getValue().trusted();
      if (!trusted.containsAll(all)) {
        throw new Rejected(
            ("broker %d trusts only %s; first make all brokers trust the same CAs with "
                    + DURE
                    + " ca add")
                .formatted(node.getKey(), names(trusted)));
      }
    }
    all.remove(wanted);
    return new TrustedCas(wanted, all.stream().findFirst());
  }

  /** Stops trusting a CA that has issued none of the nodes' current certificates. */
  static TrustedCas drop(SortedMap<Integer, TrustedCas> nodes, String name) throws Rejected {
    ClusterCa unwanted = find(nodes, name);
    for (Map.Entry<Integer, TrustedCas> node : nodes.entrySet()) {
      if (node.getValue().current().equals(unwanted)) {
        throw new Rejected(
            ("the certificate of broker %d was issued by %s; first switch all brokers to"
                    + " another CA with "
                    + DURE
                    + " ca use NAME")
                .formatted(node.getKey(), name));
      }
    }
    return TrustedCas.only(first(nodes));
  }

  private static ClusterCa first(SortedMap<Integer, TrustedCas> nodes) {
    return nodes.sequencedValues().getFirst().current();
  }

  private static ClusterCa find(SortedMap<Integer, TrustedCas> nodes, String name) throws Rejected {
    List<ClusterCa> all =
        nodes.values().stream().flatMap(each -> each.trusted().stream()).distinct().toList();
    return all.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new Rejected(
                "no broker trusts a CA named %s; trusted CAs: %s".formatted(name, names(all))));
  }

  private static String names(List<ClusterCa> authorities) {
    return authorities.stream().map(ClusterCa::name).collect(Collectors.joining(" and "));
  }
}
