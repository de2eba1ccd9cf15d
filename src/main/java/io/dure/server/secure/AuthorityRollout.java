package io.dure.server.secure;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.metadata.ClusterImage;
import io.dure.pki.Authorities;
import io.dure.runtime.peer.PeerApiKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Has all nodes of a secure cluster change their certificate authorities together. Any node can do
 * it. It tells the others the private keys as well, as a new node gets them, too. Every node has to
 * take part in each step, so that no two are ever further than one step apart.
 */
public final class AuthorityRollout implements CertificateAuthorities {
  private static final long ANSWER_MS = 3_000;

  /**
   * Timeouts of the attempts to apply a step. Dropping a CA closes the connections between nodes
   * that were opened with its certificates, so the first responses may be lost.
   */
  private static final List<Long> APPLY_MS = List.of(500L, 1_000L, ANSWER_MS);

  private final NodeClient client;
  private final Supplier<ClusterImage> image;
  private final LongSupplier wallMs;

  public AuthorityRollout(NodeClient client, Supplier<ClusterImage> image, LongSupplier wallMs) {
    this.client = client;
    this.image = image;
    this.wallMs = wallMs;
  }

  /**
   * What the nodes have answered.
   *
   * @param missing why a node is not among them
   */
  private record Told(SortedMap<Integer, Authorities> nodes, SortedMap<Integer, String> missing) {}

  @Override
  public synchronized Answer take(Step step, String name) {
    try {
      Told told = ask("", List.of(ANSWER_MS));
      if (step == Step.SHOW) {
        return shown(told);
      }
      if (!told.missing().isEmpty()) {
        return new Answer.Refused("nothing was changed: " + reasons(told));
      }
      Authorities next =
          switch (step) {
            case ADD -> AuthorityChange.add(told.nodes(), Instant.ofEpochMilli(wallMs.getAsLong()));
            case USE -> AuthorityChange.use(told.nodes(), name);
            case DROP, SHOW -> AuthorityChange.drop(told.nodes(), name);
          };
      Told after = ask(next.keyPem() + next.certificatePem(), APPLY_MS);
      return after.missing().isEmpty()
          ? shown(after)
          : new Answer.Refused(
              "not all nodes have taken this step, so repeat it: " + reasons(after));
    } catch (AuthorityChange.Refused e) {
      return new Answer.Refused(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot make a certificate authority", e);
    }
  }

  /**
   * Asks all nodes at once.
   *
   * @param authorities to take, as PEM text; empty to change nothing
   * @param timeoutsMs one for each attempt
   */
  private Told ask(String authorities, List<Long> timeoutsMs) {
    byte[] text = authorities.getBytes(StandardCharsets.UTF_8);
    var answers = new ConcurrentHashMap<NodeId, Optional<ByteBuffer>>();
    List<Thread> threads =
        image.get().brokers().stream()
            .map(broker ->
                Thread.ofVirtual()
                    .start(
                        () -> answers.put(broker.node(), answer(broker.node(), text, timeoutsMs))))
            .toList();
    for (Thread each : threads) {
      try {
        each.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while nodes were asked", e);
      }
    }
    var told = new Told(new TreeMap<>(), new TreeMap<>());
    answers.forEach((node, answer) -> {
      String said = answer.map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString()).orElse("");
      try {
        told.nodes().put(node.value(), Authorities.read(said));
      } catch (GeneralSecurityException noAuthorities) {
        told.missing().put(node.value(), said);
      }
    });
    return told;
  }

  private Optional<ByteBuffer> answer(NodeId node, byte[] text, List<Long> timeoutsMs) {
    ByteBuffer request =
        ByteBuffer.allocate(2 + text.length).putShort(PeerApiKey.AUTHORITIES).put(text).flip();
    for (long timeoutMs : timeoutsMs) {
      Optional<ByteBuffer> response = client.answer(node, request.duplicate(), timeoutMs);
      if (response.isPresent()) {
        return response;
      }
    }
    return Optional.empty();
  }

  private static String reasons(Told told) {
    return told.missing().entrySet().stream()
        .map(node ->
            node.getValue().isEmpty()
                ? ("node %d does not answer, or is of an earlier release; start it, or take it out of the cluster with "
                        + DURE
                        + " broker decommission %d")
                    .formatted(node.getKey(), node.getKey())
                : "node %d says that %s".formatted(node.getKey(), node.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static Answer shown(Told told) throws GeneralSecurityException {
    var names = new TreeMap<Integer, List<String>>();
    told.nodes()
        .forEach(
            (node, has) -> names.put(node, has.trusted().stream().map(Object::toString).toList()));
    told.missing().keySet().forEach(node -> names.put(node, List.of()));
    var certificates = new StringBuilder();
    for (var each :
        told.nodes().values().stream().flatMap(has -> has.trusted().stream()).distinct().toList()) {
      certificates.append(each.certificatePem());
    }
    return new Answer.Trusted(names, certificates.toString());
  }
}
